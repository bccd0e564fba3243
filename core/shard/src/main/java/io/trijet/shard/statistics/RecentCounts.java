// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.statistics;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Rolling counts of recent traffic by key. Keys without traffic for a day are dropped and, beyond the limits of a
/// `RecentTable`, the least recently used ones. Owned by the shard's lane.
final class RecentCounts<K> {
    /// The heap size of a key and a day of samples, excluding the characters of the key's names.
    private static final int ENTRY_BYTES = 560;

    private final RecentTable<K, RollingCounts> byKey;

    RecentCounts(int max, TrafficMemory memory, ToIntFunction<K> nameBytes) {
        byKey = new RecentTable<>(max, memory, key -> ENTRY_BYTES + nameBytes.applyAsInt(key));
    }

    RollingCounts of(K key, int now) {
        var known = byKey.get(key);
        if (known != null) return known;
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

    /// Returns all current entries, including idle ones.
    List<Map.Entry<K, RollingCounts>> all() {
        return byKey.all();
    }

    void forgetIdle(int now) {
        byKey.evict(counts -> counts.isIdle(now));
    }

    void forget(Predicate<? super K> isGone) {
        byKey.removeIf(isGone);
    }

    int size() {
        return byKey.size();
    }
}
