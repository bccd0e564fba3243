// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import java.util.OptionalLong;

/// Decides when a leader transfers leadership of its shard to the preferred leader. Pure.
///
/// Fast enough to rebalance a cluster after a restart, and slow enough that a flapping member does not move leadership
/// every time.
public final class PreferredLeader {
    private PreferredLeader() {}

    /// The thresholds for a transfer. The preferred member may lag by at most `maxBehindBytes`, and must have been
    /// alive continuously for `settleNanos`. `pauseNanos` is the minimum time between two transfers.
    public record Limits(long maxBehindBytes, long settleNanos, long pauseNanos) {
        public Limits {
            if (maxBehindBytes < 0)
                throw new IllegalArgumentException("maxBehindBytes must not be negative, was " + maxBehindBytes);
            if (settleNanos < 0)
                throw new IllegalArgumentException("settleNanos must not be negative, was " + settleNanos);
            if (pauseNanos < 0)
                throw new IllegalArgumentException("pauseNanos must not be negative, was " + pauseNanos);
        }

        public static Limits defaults() {
            return new Limits(1 << 20, 3_000_000_000L, 10_000_000_000L);
        }
    }

    /// The preferred leader's state, as the current leader sees it. `aliveNanos` is how long it has been alive, or
    /// empty if it is not. `sinceTransferNanos` is the time since the last attempted transfer, or empty if there
    /// was none.
    public record Facts(boolean counts, long behindBytes, OptionalLong aliveNanos, OptionalLong sinceTransferNanos) {}

    public static boolean shouldTakeOver(Facts facts, Limits limits) {
        boolean isInSync = facts.behindBytes() <= limits.maxBehindBytes();
        boolean isSettled = facts.aliveNanos().isPresent() && facts.aliveNanos().getAsLong() >= limits.settleNanos();
        boolean isPaused = facts.sinceTransferNanos().isPresent()
                && facts.sinceTransferNanos().getAsLong() < limits.pauseNanos();
        return facts.counts() && isInSync && isSettled && !isPaused;
    }
}
