// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

/// Failure detector's view of one member.
public record MemberHealth(State state, String reason, long lastHeardNanos) {
    /// In order: recently heard from; briefly silent; silent beyond the timeout, or known to be dead.
    public enum State {
        ALIVE,
        SUSPECT,
        DOWN
    }
}
