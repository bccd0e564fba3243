// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

/// Adapts a timeout to observed pauses, as an adaptive failure detector does: it is at least twice as long as any
/// recent pause that ended by itself, grows after false positives, and shrinks again after a stable period.
///
/// A silent member on an overloaded machine is usually alive, and replacing it costs more than waiting. Has no clock.
/// Not thread-safe.
public final class TimeoutScale {
    /// The upper limit of scaled timeouts. A longer configured timeout is left unchanged.
    public static final long MAX_NANOS = 10_000_000_000L;
    /// The period after which the timeout is halved, if no member has come close to timing out.
    public static final long STABLE_NANOS = 30_000_000_000L;

    private final int maxFactor;
    private int factor = 1;
    private long stableSinceNanos;

    /// Creates a scale for a timeout whose unscaled maximum is `configuredNanos`.
    public TimeoutScale(long configuredNanos) {
        maxFactor = Integer.highestOneBit((int) Math.max(1, MAX_NANOS / configuredNanos));
    }

    /// Returns the current multiplier: 1 under stable conditions, otherwise a higher power of two.
    public int factor() {
        return factor;
    }

    public long of(long configuredNanos) {
        return configuredNanos * factor;
    }

    /// Doubles the timeout after a false positive, such as the replacement of a live leader.
    public void increase(long nowNanos) {
        factor = Math.min(maxFactor, factor * 2);
        stableSinceNanos = nowNanos;
    }

    /// Reverts the latest doubling, because the suspected member had really failed.
    public void revertIncrease() {
        factor = Math.max(1, factor / 2);
    }

    /// Adapts the timeout when a member responds again after `silentNanos` without a message. Ignores a gap of
    /// `MAX_NANOS` or more.
    public void silenceEnded(long silentNanos, long configuredNanos, long nowNanos) {
        if (silentNanos >= MAX_NANOS) return;
        while (factor < maxFactor && silentNanos * 2 > configuredNanos * factor) increase(nowNanos);
        if (factor == 1) return;
        boolean wasClose = silentNanos * 2 >= configuredNanos * (factor / 2);
        if (wasClose) {
            stableSinceNanos = nowNanos;
        } else if (nowNanos - stableSinceNanos >= STABLE_NANOS) {
            factor /= 2;
            stableSinceNanos = nowNanos;
        }
    }
}
