// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.statistics;

import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;

/// The parts of the `STATISTICS` memory share that have their own limit. Traffic statistics, whose loss affects no
/// decision or alert, get the remainder; see `TrafficMemory`.
public enum StatisticsPart {
    QUOTAS(50),
    /// The queues on which a consumer group makes no progress.
    STANDSTILLS(10),
    /// The destinations of pending delayed messages and retries.
    TIMERS(20),
    LAG_AGES(10);

    private final int percent;

    StatisticsPart(int percent) {
        this.percent = percent;
    }

    public long limitBytes(MemoryBudget budget) {
        return budget.limitBytes(MemoryShare.STATISTICS) / 100 * percent;
    }
}
