// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.log;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;

/// Decides how long the first appends of a burst wait for the rest, so that all share one fsync.
///
/// Clients that wait for their acknowledgements send in bursts. If `FROM_WRITERS` or more appends were recently
/// unacknowledged at once, the same number is expected again. The wait is half the commit latency, so it is longest
/// where CPUs or disks are the bottleneck, and negligible elsewhere.
///
/// Owned by the shard's lane.
final class BurstRule {
    static final Tunable FROM_WRITERS = new Tunable("BurstRule.FROM_WRITERS", 32, 2);
    /// The idle time after which the estimate of concurrent writers is discarded, as a multiple of the maximum
    /// fsync delay.
    static final int FORGET_AFTER_WAITS = 50;

    private static final long NONE = -1;

    private final long maxWaitNanos;
    private final int fromWriters;
    /// The peak number of concurrently unacknowledged appends. It decays with each fsync that sees fewer.
    private int writerCount;
    // The number of appends that wait for the next fsync.
    private int pendingCount;
    private long pendingSinceNanos;
    /// The number of appends in the last fsync; 0 once they are committed.
    private int unsafeCount;

    private long lastEnd;
    private long lastNanos;
    // The end position of the commit whose latency is being measured for the average `commitNanos`, or `NONE`.
    private long timedEnd = NONE;
    private long timedSinceNanos;
    private long commitNanos;

    BurstRule(long maxWaitNanos, Tuning tuning) {
        fromWriters = tuning.get(FROM_WRITERS);
        this.maxWaitNanos = maxWaitNanos;
    }

    void appended(long nowNanos) {
        if (pendingCount++ > 0) return;
        pendingSinceNanos = nowNanos;
        if (nowNanos - lastNanos > FORGET_AFTER_WAITS * maxWaitNanos) writerCount = 0;
    }

    /// Returns the time until which the fsync is delayed to batch more appends; `nowNanos` if no more are expected.
    long waitUntil(long nowNanos) {
        boolean expectsMore = writerCount >= fromWriters && pendingCount < writerCount;
        return expectsMore ? pendingSinceNanos + commitNanos / 2 : nowNanos;
    }

    /// Called when the fsync of the pending appends, which end at `end`, starts.
    void fsyncBegins(long end, long nowNanos) {
        writerCount = Math.max(pendingCount + unsafeCount, writerCount - Math.ceilDiv(writerCount, 8));
        unsafeCount = pendingCount;
        pendingCount = 0;
        lastEnd = end;
        lastNanos = nowNanos;
        if (timedEnd != NONE && timedEnd <= end) return;
        timedEnd = end;
        timedSinceNanos = nowNanos;
    }

    void safe(long end, long nowNanos) {
        if (end >= lastEnd) unsafeCount = 0;
        if (timedEnd == NONE || end < timedEnd) return;
        commitNanos = (commitNanos + Math.min(nowNanos - timedSinceNanos, 2 * maxWaitNanos)) / 2;
        timedEnd = NONE;
    }
}
