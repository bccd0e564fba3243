// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.append;

import java.time.Duration;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;

/// Statistics of the time from append to commit: the longest one, and a distribution over one minute
/// (RocketMQ: `StoreStatsService`). Owned by the shard's lane.
public final class AppendLatency {
    private static final long MINUTE_NANOS = Duration.ofMinutes(1).toNanos();
    /// The exclusive upper bounds of the histogram buckets, in milliseconds. Longer times go into an overflow
    /// bucket.
    private static final long[] BELOW_MILLIS = {1, 10, 50, 100, 200, 500, 1000, 2000, 3000, 4000, 5000, 10_000};

    /// The number of fine-grained buckets per power of two.
    private static final int STEPS = 4;

    private long[] thisMinute = new long[BELOW_MILLIS.length + 1];
    private long[] lastMinute = thisMinute.clone();
    /// The fine-grained histogram since startup, indexed by `fineBucket`.
    private final long[] fine = new long[Long.SIZE * STEPS];
    private long minuteBegan;
    private long longestMillis;

    AppendLatency(long nowNanos) {
        minuteBegan = nowNanos;
    }

    void add(long nanos, long nowNanos) {
        rollOver(nowNanos);
        fine[fineBucket(Math.max(STEPS, nanos / 1_000))]++;
        long millis = nanos / 1_000_000;
        longestMillis = Math.max(longestMillis, millis);
        int found = Arrays.binarySearch(BELOW_MILLIS, millis);
        thisMinute[found >= 0 ? found + 1 : -found - 1]++;
    }

    private static int fineBucket(long micros) {
        int shift = Long.SIZE - Long.numberOfLeadingZeros(micros / (2 * STEPS));
        return shift * STEPS + (int) (micros >> shift) - STEPS;
    }

    /// Returns the histogram since startup, keyed by each bucket's upper bound in microseconds. A bound overstates
    /// a latency by at most 25 %.
    public SortedMap<Long, Long> counts() {
        var counts = new TreeMap<Long, Long>();
        for (int i = 0; i < fine.length; i++)
            if (fine[i] > 0) counts.put((STEPS + i % STEPS + 1L) << (i / STEPS), fine[i]);
        return counts;
    }

    private void rollOver(long nowNanos) {
        long minutes = (nowNanos - minuteBegan) / MINUTE_NANOS;
        if (minutes == 0) return;
        lastMinute = minutes == 1 ? thisMinute : new long[thisMinute.length];
        thisMinute = new long[thisMinute.length];
        minuteBegan += minutes * MINUTE_NANOS;
    }

    public long longestMillis() {
        return longestMillis;
    }

    /// Returns the histogram of the last full minute: below 1, 10, 50, 100, 200, 500 ms, 1, 2, 3, 4, 5, 10 s, and
    /// longer.
    public long[] lastMinute(long nowNanos) {
        rollOver(nowNanos);
        return lastMinute.clone();
    }
}
