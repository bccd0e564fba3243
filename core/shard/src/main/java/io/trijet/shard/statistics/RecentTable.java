// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.statistics;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// A map that evicts its least recently used entries beyond `max`, and when `TrafficMemory` is short. Owned by the
/// shard's lane.
final class RecentTable<K, V> {
    /// The maximum number of entries evicted in one call.
    private static final int MAX_AT_ONCE = 5_000;

    private final int max;
    private final TrafficMemory memory;
    private final ToIntFunction<K> entryBytes;
    /// The entries in access order, least recently used first.
    private final LinkedHashMap<K, V> byKey = new LinkedHashMap<>(16, 0.75f, true);

    private long bytes;

    RecentTable(int max, TrafficMemory memory, ToIntFunction<K> entryBytes) {
        this.max = max;
        this.memory = memory;
        this.entryBytes = entryBytes;
    }

    @Nullable
    V get(K key) {
        return byKey.get(key);
    }

    void put(K key, V value) {
        if (byKey.put(key, value) != null) return;
        count(entryBytes.applyAsInt(key));
        evict(_ -> false);
    }

    /// Evicts the least recently used entries while the table exceeds its count or memory limit, or they are idle.
    void evict(Predicate<V> isIdle) {
        for (int i = 0; i < MAX_AT_ONCE && !byKey.isEmpty(); i++) {
            var oldest = byKey.firstEntry();
            if (byKey.size() <= max && !memory.mustShrink(bytes) && !isIdle.test(oldest.getValue())) return;
            remove(oldest.getKey());
        }
    }

    void remove(K key) {
        if (byKey.remove(key) != null) count(-entryBytes.applyAsInt(key));
    }

    void removeIf(Predicate<? super K> isGone) {
        byKey.keySet().stream().filter(isGone).toList().forEach(this::remove);
    }

    private void count(int added) {
        bytes += added;
        memory.account().reserve(added);
    }

    List<Map.Entry<K, V>> all() {
        return List.copyOf(byKey.entrySet());
    }

    int size() {
        return byKey.size();
    }
}
