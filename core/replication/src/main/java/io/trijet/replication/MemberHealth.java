// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

/// Failure detector's view of one member.
public record MemberHealth(State state, String reason, long lastHeardNanos) {
    /// Heard lately; silent for a moment; silent for so long, or certainly dead.
    public enum State {
        ALIVE,
        SUSPECT,
        DOWN
    }
}
