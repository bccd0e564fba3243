// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.log;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;

/// Decides how long the first appends of a burst wait for the rest, so that all share one fsync.
///
/// Clients that wait for their acknowledgements come back in bursts. If `FROM_WRITERS` or more appends were lately
/// unacknowledged at once, as many are expected again. They are waited for half as long as a commit takes, so the wait
/// is longest where processors or disks are the limit, and hardly counts where they are not.
///
/// Owned by the shard's lane.
final class BurstRule {
    static final Tunable FROM_WRITERS = new Tunable("BurstRule.FROM_WRITERS", 32, 2);
    /// After a pause of so many longest waits, the writers have left.
    static final int FORGET_AFTER_WAITS = 50;

    private static final long NONE = -1;

    private final long maxWaitNanos;
    private final int fromWriters;
    /// The most appends that were unacknowledged at once. It decays with each fsync that sees fewer.
    private int writerCount;
    // The appends that wait for the next fsync, and since when.
    private int pendingCount;
    private long pendingSinceNanos;
    /// The appends of the last fsync, until they are safe.
    private int unsafeCount;

    private long lastEnd;
    private long lastNanos;
    // The commit that is being timed, and the average of the earlier ones.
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

    /// Until when the pending appends wait for others; `nowNanos` if no others are expected.
    long waitUntil(long nowNanos) {
        boolean expectsMore = writerCount >= fromWriters && pendingCount < writerCount;
        return expectsMore ? pendingSinceNanos + commitNanos / 2 : nowNanos;
    }

    /// The fsync of the pending appends, which end at `end`, begins.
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
