// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Divides the share `INDEXES` of a node's memory budget among the indexes of all its shards. Thread-safe.
///
/// What an index knows about each queue is *resident*: it cannot be evicted, so new queues are admitted only up to
/// three quarters of the share. The rest is divided equally among the indexes that have received entries. Each writes
/// a run before it exceeds its *allowance*, whether it is fed on a leader, on a follower or during recovery.
public final class IndexMemory {
    private final MemoryBudget budget;
    private final long shareBytes;
    private final long maxResidentBytes;
    private final DraftPermits draftPermits;
    private final AtomicLong allResidentBytes = new AtomicLong();
    private final AtomicInteger activeCount = new AtomicInteger();

    public IndexMemory(MemoryBudget budget) {
        this.budget = budget;
        shareBytes = budget.limitBytes(MemoryShare.INDEXES);
        maxResidentBytes = maxResidentBytes(budget.heapBytes());
        draftPermits = new DraftPermits(budget.heapBytes());
    }

    private static long maxResidentBytes(long heapBytes) {
        return MemoryShare.INDEXES.reservedBytes(heapBytes) / 4 * 3;
    }

    /// Returns an instance with its own memory budget, for indexes that are opened outside a running node.
    public static IndexMemory standalone() {
        return new IndexMemory(MemoryBudget.standard());
    }

    /// Returns the maximum number of message keys in one log record. A record's keys cannot be split across index
    /// files, so they must all fit in memory, both on this node and on a replica whose heap size is `heapBytes`.
    public long maxKeysPerRecord(long heapBytes) {
        return Math.min(shareBytes, MemoryShare.INDEXES.reservedBytes(heapBytes)) / 4 / KeyEntries.BYTES;
    }

    /// Returns true if the indexes use more than twice their share, as when several shards index the largest batches at
    /// once. Work that holds extra memory must then finish without yielding, so that the excess stays bounded.
    public static boolean isOverdrawn(MemoryBudget budget) {
        return budget.usedBytes(MemoryShare.INDEXES) > 2 * budget.limitBytes(MemoryShare.INDEXES);
    }

    public DraftPermits draftPermits() {
        return draftPermits;
    }

    public Portion open() {
        return new Portion();
    }

    /// One index's share of the node's index memory. Used only by the shard's thread.
    public final class Portion {
        private final MemoryAccount account = budget.open(MemoryHolder.INDEXES);
        private long residentBytes;
        private boolean isActive;

        private Portion() {}

        /// Returns the memory that the index may use for unwritten entries, caches and merges.
        public long allowanceBytes() {
            return (shareBytes - Math.min(allResidentBytes.get(), maxResidentBytes)) / Math.max(1, activeCount.get());
        }

        boolean isNodeOverdrawn() {
            return isOverdrawn(budget);
        }

        /// Returns true if the index data that must stay in memory can grow by `bytes` without exceeding the
        /// limit for a heap of size `heapBytes`.
        boolean hasResidentRoom(long bytes, long heapBytes) {
            return allResidentBytes.get() + bytes <= maxResidentBytes(heapBytes);
        }

        /// Records the index's memory usage in bytes. `resident` is data that must stay in memory, which has a
        /// node-wide limit. `working` is buffers and caches, which have a limit per index.
        public void set(long resident, long working) {
            if (resident != residentBytes) allResidentBytes.addAndGet(resident - residentBytes);
            residentBytes = resident;
            if (working > 0 && !isActive) activeCount.incrementAndGet();
            isActive |= working > 0;
            if (account.heldBytes() != resident + working) account.set(resident + working);
        }

        public void close() {
            set(0, 0);
            if (isActive) activeCount.decrementAndGet();
            isActive = false;
        }
    }
}
