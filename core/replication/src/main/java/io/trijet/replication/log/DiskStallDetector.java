// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.log;

/// Notices that the disk no longer finishes what was written. Owned by the shard's lane.
///
/// A disk that hangs does not fail: nothing but time tells. Time in which the lane itself slept is not held
/// against it.
public final class DiskStallDetector {
    private final long stallNanos;
    private final long heartbeatNanos;
    private long lastPersisted = -1;
    private long lastLookNanos;
    private long waitedNanos;

    /// `beatNanos` is how often it is asked when all is well.
    public DiskStallDetector(long stallNanos, long heartbeatNanos) {
        this.stallNanos = stallNanos;
        this.heartbeatNanos = heartbeatNanos;
    }

    /// True while written bytes have waited for too long without any of them being forced.
    public boolean isStuck(long writtenEnd, long persistedEnd, long nowNanos) {
        boolean moves = persistedEnd >= writtenEnd || persistedEnd != lastPersisted;
        waitedNanos = moves ? 0 : waitedNanos + Math.min(nowNanos - lastLookNanos, 2 * heartbeatNanos);
        lastPersisted = persistedEnd;
        lastLookNanos = nowNanos;
        return waitedNanos >= stallNanos;
    }
}
