// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.leader;

import java.time.Duration;

/// Throttles a replica that is catching up while no acknowledgement waits for it, so that adding a replica hardly
/// affects producers. Pure.
///
/// Without incoming messages the rate is unlimited. With them it is at least twice the incoming rate; otherwise the
/// replica would never catch up.
final class CatchUpThrottle {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final long MIN_SAMPLE_NANOS = Duration.ofMillis(100).toNanos();
    private static final long MAX_SAMPLE_NANOS = Duration.ofMinutes(1).toNanos();
    /// The write rate, in bytes per second, below which catch-up is not throttled. Offset commits alone can write
    /// this much, and a catch-up does not disturb them.
    private static final long QUIET_PER_SECOND = 16 * 1024;

    private final long bytesPerSecond;
    private long sampledNanos;
    private long sampledEnd;
    private long newPerSecond = QUIET_PER_SECOND;
    private boolean hasWholeSecond;
    private long pausedUntil;

    /// Creates a throttle for a log that currently ends at `end`. A `bytesPerSecond` of 0 means unlimited.
    CatchUpThrottle(long bytesPerSecond, long nowNanos, long end) {
        this.bytesPerSecond = bytesPerSecond;
        sampledNanos = nowNanos;
        sampledEnd = end;
        pausedUntil = nowNanos;
    }

    /// Updates the measured write rate from the log's current `end`, and returns true if sending must pause.
    boolean isPaused(long nowNanos, long end) {
        long oldSpeed = speed();
        long passed = Math.min(nowNanos - sampledNanos, MAX_SAMPLE_NANOS);
        if (passed >= SECOND) {
            newPerSecond = writeRate(end, passed);
            sampledNanos = nowNanos;
            sampledEnd = end;
            hasWholeSecond = true;
        } else if (!hasWholeSecond && passed >= MIN_SAMPLE_NANOS) {
            // Estimate the rate early: retention could overtake the replica in its first second, and each
            // new attempt gets a new throttle.
            newPerSecond = Math.max(QUIET_PER_SECOND, writeRate(end, passed));
        }
        // Adapt the pause in progress too, because the first one begins before the write rate is known.
        if (isUnlimited()) pausedUntil = nowNanos;
        else if (nowNanos < pausedUntil && speed() > oldSpeed)
            pausedUntil = nowNanos + (long) ((double) (pausedUntil - nowNanos) * oldSpeed / speed());
        return nowNanos < pausedUntil;
    }

    private boolean isUnlimited() {
        return bytesPerSecond == 0 || newPerSecond < QUIET_PER_SECOND;
    }

    private long speed() {
        return Math.max(bytesPerSecond, 2 * newPerSecond);
    }

    private long writeRate(long end, long passedNanos) {
        return (end - sampledEnd) * 1_000 / (passedNanos / 1_000_000);
    }

    void sent(long bytes, long nowNanos) {
        if (isUnlimited()) return;
        pausedUntil = Math.max(nowNanos, pausedUntil) + bytes * 1_000_000 / speed() * 1_000;
    }

    long pausedUntil() {
        return pausedUntil;
    }
}
