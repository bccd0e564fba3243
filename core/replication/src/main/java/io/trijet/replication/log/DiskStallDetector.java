// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.log;

/// Detects a disk that no longer completes writes. Owned by the shard's lane.
///
/// A hung disk returns no error, so only a timeout reveals it. Time during which the lane itself was paused does not
/// count.
public final class DiskStallDetector {
    private final long stallNanos;
    private final long heartbeatNanos;
    private long lastPersisted = -1;
    private long lastCheckNanos;
    private long waitedNanos;

    /// Creates a detector with the timeout `stallNanos`. `heartbeatNanos` is the normal interval between checks.
    public DiskStallDetector(long stallNanos, long heartbeatNanos) {
        this.stallNanos = stallNanos;
        this.heartbeatNanos = heartbeatNanos;
    }

    /// Returns true if written bytes have waited too long without any of them being fsynced.
    public boolean isStuck(long writtenEnd, long persistedEnd, long nowNanos) {
        boolean moves = persistedEnd >= writtenEnd || persistedEnd != lastPersisted;
        waitedNanos = moves ? 0 : waitedNanos + Math.min(nowNanos - lastCheckNanos, 2 * heartbeatNanos);
        lastPersisted = persistedEnd;
        lastCheckNanos = nowNanos;
        return waitedNanos >= stallNanos;
    }
}
