// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.metrics;

/// Samples of one shard's log end at earlier scrapes, used to estimate a record's store time from its position.
/// Thread-safe.
///
/// When full, it drops the sample that leaves the shortest gap relative to its age. The gaps thus grow in proportion to
/// the age, at any uptime.
final class LogTimeline {
    private static final int MAX_SAMPLES = 1024;
    static final int HEAP_BYTES = 2 * Long.BYTES * MAX_SAMPLES;

    private final long[] nanos = new long[MAX_SAMPLES];
    private final long[] ends = new long[MAX_SAMPLES];
    private int count;

    synchronized void note(long nowNanos, long end) {
        if (count == MAX_SAMPLES) thin(nowNanos);
        // The log was truncated, or a concurrent scrape was faster.
        for (int i = count - 1; i >= 0 && ends[i] > end; i--) ends[i] = end;
        nanos[count] = nowNanos;
        ends[count++] = end;
    }

    private void thin(long nowNanos) {
        int dropped = 1;
        for (int i = 2; i < count - 1; i++)
            if (errorWithout(i, nowNanos) < errorWithout(dropped, nowNanos)) dropped = i;
        count--;
        System.arraycopy(nanos, dropped + 1, nanos, dropped, count - dropped);
        System.arraycopy(ends, dropped + 1, ends, dropped, count - dropped);
    }

    private double errorWithout(int sample, long nowNanos) {
        return (double) (nanos[sample + 1] - nanos[sample - 1]) / Math.max(1, nowNanos - nanos[sample + 1]);
    }

    synchronized boolean isBeforeFirst(long position) {
        return position < ends[0];
    }

    /// Estimates when the record at `position` was stored: returns the last sampled time at which the log did not
    /// contain it yet. For a record older than all samples, returns the time of the first sample.
    synchronized long nanosBefore(long position) {
        int sample = count - 1;
        while (sample > 0 && ends[sample] > position) sample--;
        return nanos[sample];
    }
}
