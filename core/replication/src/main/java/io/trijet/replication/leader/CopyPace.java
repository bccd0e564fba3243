// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.leader;

import java.time.Duration;

/// How fast a replica gets the log that it has missed, while nothing waits for it: so that producers notice
/// little of a new one. Pure.
///
/// Without new messages it may take all that it can. With them it gets twice as much as they are at least: else
/// it would never be done.
final class CopyPace {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final long LONGEST_LOOK = Duration.ofMinutes(1).toNanos();
    /// Consumers that commit write so much, whom a copy does not disturb.
    private static final long QUIET_PER_SECOND = 16 * 1024;

    private final long bytesPerSecond;
    private long lookedNanos;
    private long lookedEnd;
    private long newPerSecond = QUIET_PER_SECOND;
    private long restsUntil;

    /// `bytesPerSecond` 0: as fast as it can. The log ends at `end`.
    CopyPace(long bytesPerSecond, long nowNanos, long end) {
        this.bytesPerSecond = bytesPerSecond;
        lookedNanos = nowNanos;
        lookedEnd = end;
        restsUntil = nowNanos;
    }

    /// True if nothing is to be sent now. The log has come to `end`.
    boolean rests(long nowNanos, long end) {
        long passed = Math.min(nowNanos - lookedNanos, LONGEST_LOOK);
        if (passed >= SECOND) {
            newPerSecond = (end - lookedEnd) * 1_000 / (passed / 1_000_000);
            lookedNanos = nowNanos;
            lookedEnd = end;
        }
        return nowNanos < restsUntil;
    }

    void sent(long bytes, long nowNanos) {
        if (bytesPerSecond == 0 || newPerSecond < QUIET_PER_SECOND) return;
        long speed = Math.max(bytesPerSecond, 2 * newPerSecond);
        restsUntil = Math.max(nowNanos, restsUntil) + bytes * 1_000_000 / speed * 1_000;
    }

    long restsUntil() {
        return restsUntil;
    }
}
