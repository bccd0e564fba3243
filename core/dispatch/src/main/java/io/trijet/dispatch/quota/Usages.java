// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import io.trijet.environment.Address;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.protocol.name.SettingScope;
import io.trijet.shard.statistics.StatisticsPart;
import java.util.concurrent.ConcurrentHashMap;

/// The usage of every quota entity, per shard. Thread-safe.
///
/// Idle entities are evicted as others arrive, so there are about twice as many entries as active entities, and never
/// more than `max` or than `StatisticsPart.QUOTAS` holds; beyond that, new entities share one entry.
final class Usages {
    private static final Tunable MIN_SWEEP_SIZE = new Tunable("Usages.MIN_SWEEP_SIZE", 1000, 1);
    /// The estimated heap size of an entry, excluding the entity's name.
    private static final int USAGE_BYTES = 540;

    private record Place(SettingScope who, int shard) {
        long bytes() {
            return USAGE_BYTES + 2L * who.name().length();
        }
    }

    private final ConcurrentHashMap<Place, Usage> known = new ConcurrentHashMap<>();
    private final int max;
    private final long maxBytes;
    private final MemoryAccount memory;
    private final int minSweepSize;
    private volatile int nextSweep;
    private volatile long sweptNanos;

    Usages(int max, MemoryBudget budget, long nowNanos, Tuning tuning) {
        minSweepSize = tuning.get(MIN_SWEEP_SIZE);
        this.max = max;
        maxBytes = StatisticsPart.QUOTAS.limitBytes(budget);
        memory = budget.open(MemoryHolder.QUOTA_USAGES);
        sweptNanos = nowNanos - RateLimit.SECOND;
        nextSweep = minSweepSize;
    }

    Usage of(SettingScope who, int shard, long nowNanos) {
        var place = new Place(who, shard);
        var usage = known.get(place);
        return usage == null ? newcomer(place, nowNanos) : usage;
    }

    private Usage newcomer(Place place, long nowNanos) {
        boolean isSweepDue = (known.size() >= nextSweep || isFull()) && nowNanos - sweptNanos >= RateLimit.SECOND;
        if (isSweepDue) {
            sweptNanos = nowNanos;
            known.forEach((other, usage) -> {
                if (usage.isIdle(nowNanos) && known.remove(other, usage)) memory.release(other.bytes());
            });
            nextSweep = Math.max(minSweepSize, 2 * known.size());
        }
        var kept = isFull() ? new Place(new SettingScope(place.who.kind(), SettingScope.ALL), place.shard) : place;
        return known.computeIfAbsent(kept, _ -> {
            memory.reserve(kept.bytes());
            return new Usage(nowNanos);
        });
    }

    /// Removes a closed connection from all entities.
    void closed(Address client) {
        for (var usage : known.values()) usage.connections().closed(client);
    }

    private boolean isFull() {
        return known.size() >= max || memory.heldBytes() >= maxBytes;
    }

    int count() {
        return known.size();
    }
}
