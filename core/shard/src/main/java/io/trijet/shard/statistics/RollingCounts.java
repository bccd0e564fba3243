// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.statistics;

import java.util.Arrays;

/// Counts of one kind of traffic and their sums over the last minute, hour and day.
///
/// Like RocketMQ's `StatsItem`, but includes the traffic since the last sample. Samples are closed lazily, on a count
/// or a query, so an idle instance costs nothing. Owned by the shard's lane.
public final class RollingCounts {
    /// The indexes of the counters in a sample. `CALLS` must be first: `SampleRing` stores a sample that starts
    /// with 0 as empty.
    private static final int CALLS = 0;
    private static final int MESSAGES = 1;
    private static final int BYTES = 2;
    private static final int MILLIS = 3;
    private static final int COUNTS = 4;

    private static final Window[] WINDOWS = Window.values();
    private static final long[] NOTHING = new long[COUNTS];

    /// The totals within a window, and the number of seconds that they cover.
    public record Sums(long calls, long messages, long bytes, long millis, double seconds) {}

    private final SampleRing[] samples = {SampleRing.NONE, SampleRing.NONE, SampleRing.NONE};
    /// The counters of the sample in progress, for the minute, hour and day windows in that order. New traffic is
    /// added only to the minute's counters. When a sample is complete, its counts are added to those of the next
    /// longer window.
    private final long[] open = new long[WINDOWS.length * COUNTS];
    private int tick;
    private int activeTick;

    RollingCounts(int tick) {
        this.tick = tick;
        this.activeTick = tick;
    }

    /// Records one call with its message count, size and duration. `now` may be slightly behind the time of the
    /// last query.
    void add(int now, int messages, long bytes, long millis) {
        if (now > tick) closeUntil(now);
        activeTick = now;
        open[CALLS]++;
        open[MESSAGES] += messages;
        open[BYTES] += bytes;
        open[MILLIS] += millis;
    }

    /// Returns whether there has been no traffic for a day, so that all sums are 0.
    boolean isIdle(int now) {
        return now - activeTick > Window.DAY.ticks();
    }

    /// Returns the totals of a window. `now` is the current time in 10 s ticks, and `sinceTick` is its fractional
    /// part, from 0 to 1.
    Sums sums(Window window, int now, double sinceTick) {
        if (now > tick) closeUntil(now);
        var sums = new long[COUNTS];
        var complete = samples[window.number()];
        complete.addTo(sums);
        for (int i = 0; i < (window.number() + 1) * COUNTS; i++) sums[i % COUNTS] += open[i];
        // A new counter is treated as if it had existed for one full sample period.
        double ticks = complete.count() == 0
                ? window.sampleTicks()
                : complete.count() * window.sampleTicks() + now % window.sampleTicks() + sinceTick;
        double seconds = ticks * Window.TICK.toSeconds();
        return new Sums(sums[CALLS], sums[MESSAGES], sums[BYTES], sums[MILLIS], seconds);
    }

    private void closeUntil(int now) {
        for (var window : WINDOWS) {
            int ended = now / window.sampleTicks() - tick / window.sampleTicks();
            if (ended == 0) break;
            close(window, ended);
        }
        tick = now;
    }

    /// Completes the window's sample in progress. `ended` is the number of sample periods that have ended since the
    /// last update; all but the first had no traffic, and get empty samples.
    private void close(Window window, int ended) {
        int number = window.number();
        int from = number * COUNTS;
        int end = from + COUNTS;
        var closed = Arrays.copyOfRange(open, from, end);
        Arrays.fill(open, from, end, 0);
        if (end < open.length) for (int i = 0; i < COUNTS; i++) open[end + i] += closed[i];
        int max = window.keptSamples();
        samples[number] = samples[number].with(closed, max);
        for (int i = 1; i < Math.min(ended, max + 1); i++) samples[number] = samples[number].with(NOTHING, max);
    }
}
