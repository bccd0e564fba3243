// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

/// Adapts a timeout to observed pauses, as an adaptive failure detector does: it is at least twice as long as any
/// recent pause that ended by itself, grows after false positives, and shrinks again after a stable period.
///
/// A silent member on an overloaded machine is usually alive, and replacing it costs more than waiting. Has no clock.
/// Not thread-safe.
public final class TimeoutScale {
    /// Upper limit of adapted timeouts. One that is configured to be longer stays as it is.
    public static final long LONGEST_NANOS = 10_000_000_000L;
    /// Time without a near mistake after which the timeout is halved.
    public static final long CALM_NANOS = 30_000_000_000L;

    private final int greatest;
    private int factor = 1;
    private long calmSinceNanos;

    /// `configuredNanos`: the longest the timeout is when all is calm.
    public TimeoutScale(long configuredNanos) {
        greatest = Integer.highestOneBit((int) Math.max(1, LONGEST_NANOS / configuredNanos));
    }

    /// 1 when all is calm, else a power of two.
    public int factor() {
        return factor;
    }

    public long of(long configuredNanos) {
        return configuredNanos * factor;
    }

    /// The timeout was too short: a live member was replaced.
    public void mistake(long nowNanos) {
        factor = Math.min(greatest, factor * 2);
        calmSinceNanos = nowNanos;
    }

    /// The latest mistake was none.
    public void takeBack() {
        factor = Math.max(1, factor / 2);
    }

    /// A silence ended by itself. One longer than any timeout allowed is ignored.
    public void silenceEnded(long silentNanos, long configuredNanos, long nowNanos) {
        if (silentNanos >= LONGEST_NANOS) return;
        while (factor < greatest && silentNanos * 2 > configuredNanos * factor) mistake(nowNanos);
        if (factor == 1) return;
        boolean wasClose = silentNanos * 2 >= configuredNanos * (factor / 2);
        if (wasClose) {
            calmSinceNanos = nowNanos;
        } else if (nowNanos - calmSinceNanos >= CALM_NANOS) {
            factor /= 2;
            calmSinceNanos = nowNanos;
        }
    }
}
