// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.statistics;

import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import java.util.function.IntSupplier;

/// The account of one shard's traffic statistics in the share `STATISTICS`.
///
/// When the share is nearly full, the tables of all shards evict their least recently used entries, but none goes below
/// its minimum: so a flood of names in one table cannot empty the others. Owned by the shard's lane.
public final class TrafficMemory {
    /// The number of statistics tables per shard, in `TrafficStatistics` and `QueueReaders`. Each is guaranteed an
    /// equal minimum of memory.
    private static final int TABLES_PER_SHARD = 9;

    private final MemoryAccount account;
    private final long shareBytes;
    private final IntSupplier shardCount;

    public TrafficMemory(MemoryBudget budget, IntSupplier shardCount) {
        this.shardCount = shardCount;
        account = budget.open(MemoryHolder.TRAFFIC_COUNTERS);
        shareBytes = budget.limitBytes(MemoryShare.STATISTICS);
    }

    MemoryAccount account() {
        return account;
    }

    /// Returns whether a statistics table of this size must evict entries. Eviction starts when 90 % of the
    /// statistics memory is used, which leaves headroom until the other shards have evicted too. A table within its
    /// guaranteed minimum is exempt.
    boolean mustShrink(long tableBytes) {
        return !account.hasRoom(shareBytes / 10)
                && tableBytes > shareBytes / 5 / TABLES_PER_SHARD / shardCount.getAsInt();
    }
}
