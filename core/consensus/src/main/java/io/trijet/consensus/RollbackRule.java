// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

/// Decides whether a member runs on an older copy of its data directory, which has forgotten votes or acknowledged
/// records and must not count toward a quorum. Pure.
public final class RollbackRule {
    /// How far a data directory has come: its highest term, and a position that its log has reached.
    public record Reached(long term, long position) {}

    private RollbackRule() {}

    /// Returns true if the directory lacks something that it once `reported` to another member. `hasSeenRun` is true if
    /// it remembers the run in which it did. `keepsLog` is false if committed records can be lost in other ways.
    public static boolean isOlderCopy(Reached own, Reached reported, boolean hasSeenRun, boolean keepsLog) {
        boolean hasTerm = reported.term() <= own.term();
        boolean hasLog = !keepsLog || reported.position() <= own.position();
        return !(hasSeenRun && hasTerm && hasLog);
    }
}
