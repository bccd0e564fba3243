// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.statistics;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Rolling counts of recent traffic by key. Keys without traffic for a day are dropped and, above `max` keys,
/// the least recently used ones. Owned by the shard's lane.
final class RecentCounts<K> {
    /// Looked at in one go.
    private static final int MAX_AT_ONCE = 1000;

    private final int max;
    /// The one that was used last comes last.
    private final LinkedHashMap<K, RollingCounts> byKey = new LinkedHashMap<>(16, 0.75f, true);

    RecentCounts(int max) {
        this.max = max;
    }

    RollingCounts of(K key, int now) {
        var known = byKey.get(key);
        if (known != null) return known;
        if (byKey.size() == max) byKey.pollFirstEntry();
        var counts = new RollingCounts(now);
        byKey.put(key, counts);
        return counts;
    }

    @Nullable
    RollingCounts find(K key, int now) {
        var known = byKey.get(key);
        if (known == null || !known.isIdle(now)) return known;
        byKey.remove(key);
        return null;
    }

    /// All counts of now, also idle ones.
    List<Map.Entry<K, RollingCounts>> all() {
        return List.copyOf(byKey.entrySet());
    }

    void forgetIdle(int now) {
        for (int i = 0; i < MAX_AT_ONCE && isIdle(byKey.firstEntry(), now); i++) byKey.pollFirstEntry();
    }

    void forget(Predicate<? super K> isGone) {
        byKey.keySet().removeIf(isGone);
    }

    private static boolean isIdle(Map.@Nullable Entry<?, RollingCounts> entry, int now) {
        return entry != null && entry.getValue().isIdle(now);
    }

    int size() {
        return byKey.size();
    }
}
