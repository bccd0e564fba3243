// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.statistics;

import java.util.Locale;

/// A monotonic total, and its rate over the last ten seconds, minute and ten minutes (RocketMQ: `StoreStatsService`).
/// Sampled every second. Owned by the shard's lane.
public final class SampledTotal {
    private static final int SECONDS = 600;

    private final long[] samples = new long[SECONDS + 1];
    private long total;
    private int newest;
    private int taken = 1;

    public void add(long number) {
        total += number;
    }

    public long total() {
        return total;
    }

    public void sample() {
        newest = (newest + 1) % samples.length;
        samples[newest] = total;
        taken = Math.min(taken + 1, samples.length);
    }

    /// Returns the rates per second over 10 s, 1 min and 10 min, separated by spaces as RocketMQ's tools expect.
    public String perSecond() {
        return String.format(Locale.ROOT, "%.1f %.1f %.1f", rate(10), rate(60), rate(SECONDS));
    }

    /// Returns the rate per second over the last ten seconds.
    public double recentRate() {
        return rate(10);
    }

    private double rate(int seconds) {
        int span = Math.min(seconds, taken - 1);
        if (span == 0) return 0;
        int oldest = Math.floorMod(newest - span, samples.length);
        return (double) (samples[newest] - samples[oldest]) / span;
    }
}
