// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Limits how many kept files the shards of a node write at once. Thread-safe.
///
/// The index of such a file takes up to about 20 MiB of heap outside the memory budget until the file is finished.
/// Permits are granted in the order of the requests, so that a busy shard cannot stall the retention of another.
public final class DraftPermits {
    /// A little less than the default heap, of which the collector reserves a part.
    private static final long HEAP_BYTES_PER_PERMIT = 240L << 20;

    private final long maxCount;
    /// The granted permits, followed by the waiting ones.
    private final Queue<Permit> requests = new ConcurrentLinkedQueue<>();

    DraftPermits(long heapBytes) {
        maxCount = Math.max(1, heapBytes / HEAP_BYTES_PER_PERMIT);
    }

    /// Returns a permit that has not been requested yet.
    public Permit open() {
        return new Permit();
    }

    /// The permission to write one file at a time. Owned by the shard's lane.
    public final class Permit {
        private Permit() {}

        /// Returns true if the permit is granted. Otherwise it keeps its place in the queue until `release`.
        public boolean tryAcquire() {
            if (!requests.contains(this)) requests.add(this);
            return requests.stream().limit(maxCount).anyMatch(this::equals);
        }

        public void release() {
            requests.remove(this);
        }
    }
}
