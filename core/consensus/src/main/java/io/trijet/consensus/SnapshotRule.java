// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import java.util.OptionalLong;

/// Decides whether a member needs a snapshot, where its log then continues, and whether it may install one. Pure.
public final class SnapshotRule {
    /// A snapshot as its receiver sees it. The log continues at `at`, and the state belongs to `stateAt`. `sender` is
    /// the sender's log according to its latest handshake, which may be newer than the snapshot.
    public record Offer(long at, long stateAt, TermHistory sender) {}

    private SnapshotRule() {}

    /// Returns the position from which the member's log can be continued; empty if it needs a snapshot. `startTerm` is
    /// the term of the last record that the sender has deleted.
    public static OptionalLong continuation(TermHistory sender, long startTerm, LogOutline member) {
        var common = sender.commonWith(member.history());
        return common.isEmpty() && divergesAt(sender.start(), startTerm, member)
                ? OptionalLong.of(sender.start())
                : common;
    }

    /// Returns true if the member's log matches the sender's exactly up to the sender's log start. The member can
    /// then truncate there, and needs no snapshot. The usual comparison of terms misses this case, because the
    /// sender has deleted all records of the last common term.
    private static boolean divergesAt(long start, long startTerm, LogOutline member) {
        boolean isHeld =
                member.history().start() <= start && start < member.history().end();
        return isHeld && member.termBefore(start).equals(OptionalLong.of(startTerm));
    }

    /// Returns true if the member will accept a snapshot that resets its log to the position `start`. It always
    /// will if it has committed nothing beyond that position.
    ///
    /// Otherwise the reset discards committed records. That requires `async` mode, or that an operator accepted
    /// data loss in a term (`lossy`) after the member's last one. This is the rule of release 0.1.0, the strictest,
    /// and violating it stops the member. The two logs must also be known to differ at `start`, or the member would
    /// reject the snapshot as obsolete.
    public static boolean mayBeginAt(long start, LogOutline member, boolean isAsync, long lossy) {
        if (member.safeEnd() <= start) return true;
        boolean mayLose = isAsync || lossy > member.lastTerm();
        boolean isOtherLog =
                start < member.history().start() || member.termBefore(start).isPresent();
        return mayLose && isOtherLog;
    }

    /// Returns true if a checkpoint at `stateAt` can replace the state of a member that keeps its log. Both logs must
    /// begin at or below it.
    public static boolean suppliesState(long stateAt, long senderStart, long memberStart) {
        return stateAt >= Math.max(senderStart, memberStart);
    }

    /// Returns true if the sender could have chosen this snapshot for `log`, which is committed up to `safeEnd`.
    /// `isKept` is true if the log ends with the very record after which the snapshot continues it.
    ///
    /// A sender repeats a snapshot until it is answered, even if the member returns with another disk or an older
    /// copy. One that was meant for the former log would discard older messages, or stop the member.
    public static boolean fits(Offer snapshot, TermHistory log, boolean isKept, long safeEnd) {
        long start = snapshot.at();
        long stateAt = snapshot.stateAt();
        if (isKept) return stateAt >= log.start();
        if (log.commonWith(snapshot.sender()).isPresent()) return false;
        long senderStart = snapshot.sender().start();
        if (start == senderStart) return stateAt >= start;
        return start > senderStart && stateAt == start && safeEnd > senderStart;
    }

    /// Returns true if a log that begins at `logStart` holds the position `at`, and has committed records above it. A
    /// snapshot that continues this log there is obsolete.
    public static boolean hasCommittedPast(long at, long logStart, long safeEnd) {
        return at >= logStart && at < safeEnd;
    }
}
