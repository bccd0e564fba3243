// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.quota;

import io.trijet.protocol.name.SettingScope;
import java.util.concurrent.ConcurrentHashMap;

/// The usage of every quota entity, per shard. Thread-safe.
///
/// Idle entities are evicted as others arrive, so there are about twice as many entries as active entities, and never
/// more than `max`; beyond that, new entities share one entry.
final class Usages {
    private static final int FEW = 1000;

    private record Place(SettingScope who, int shard) {}

    private final ConcurrentHashMap<Place, Usage> known = new ConcurrentHashMap<>();
    private final int max;
    private volatile int nextSweep = FEW;
    private volatile long sweptNanos;

    Usages(int max, long nowNanos) {
        this.max = max;
        sweptNanos = nowNanos - RateLimit.SECOND;
    }

    Usage of(SettingScope who, int shard, long nowNanos) {
        var place = new Place(who, shard);
        var usage = known.get(place);
        return usage == null ? newcomer(place, nowNanos) : usage;
    }

    private Usage newcomer(Place place, long nowNanos) {
        boolean isSweepDue = known.size() >= Math.min(nextSweep, max) && nowNanos - sweptNanos >= RateLimit.SECOND;
        if (isSweepDue) {
            sweptNanos = nowNanos;
            known.values().removeIf(usage -> usage.isIdle(nowNanos));
            nextSweep = Math.max(FEW, 2 * known.size());
        }
        boolean isFull = known.size() >= max;
        var kept = isFull ? new Place(new SettingScope(place.who.kind(), SettingScope.ALL), place.shard) : place;
        return known.computeIfAbsent(kept, _ -> new Usage(nowNanos));
    }

    int count() {
        return known.size();
    }
}
