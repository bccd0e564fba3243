// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.follower;

import java.time.Duration;

/// Decides when a follower has caught up with a leader whose log keeps growing.
///
/// It works in rounds (Ongaro, "Consensus: Bridging Theory and Practice", 4.2.1): each round replicates what the leader
/// had when the round began. The follower has caught up once a round was short: it then lacks only what was appended
/// during that round.
public final class CatchUpRounds {
    static final Duration SHORT_ROUND = Duration.ofMillis(500);

    private static final long NONE = -1;

    private long roundEnd = NONE;
    private long beganNanos;

    /// Returns true if the follower, whose log reaches `position`, has caught up with a leader whose log is known
    /// to reach `leaderEnd`.
    public boolean isDone(long position, long leaderEnd, long nowNanos) {
        if (roundEnd == NONE) begin(leaderEnd, nowNanos);
        if (position < roundEnd) return false;
        boolean isShort = nowNanos - beganNanos <= SHORT_ROUND.toNanos();
        begin(leaderEnd, nowNanos);
        return isShort;
    }

    private void begin(long leaderEnd, long nowNanos) {
        roundEnd = leaderEnd;
        beganNanos = nowNanos;
    }
}
