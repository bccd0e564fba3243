// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

/// Failure detector's view of one member.
public record MemberHealth(State state, String reason, long lastHeardNanos) {
    /// A member is `ALIVE` after a recent heartbeat, `SUSPECT` after a short silence, and `DOWN` if it has timed
    /// out or is known to be dead.
    public enum State {
        ALIVE,
        SUSPECT,
        DOWN
    }
}
