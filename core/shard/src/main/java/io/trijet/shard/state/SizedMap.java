// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.storage.PersistentMap;
import java.util.Collection;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// An immutable sorted map that knows how many bytes of heap its entries take. The figure depends on the content
/// alone, not on the changes that led to it.
public record SizedMap<K extends Comparable<? super K>, V>(PersistentMap<K, V> map, long bytes, Sizer<K, V> sizer) {
    /// Computes the heap size of one type of key.
    interface KeySizer<K extends Comparable<? super K>> {
        /// Returns the bytes that an entry with this key adds to the map `others`, excluding its value.
        long bytes(K key, PersistentMap<K, ?> others);

        /// Returns an equal key that shares objects with the keys of `others` where possible.
        default K shared(K key, PersistentMap<K, ?> others) {
            return key;
        }
    }

    record Sizer<K extends Comparable<? super K>, V>(KeySizer<K> keys, ToLongFunction<V> values) {
        SizedMap<K, V> empty() {
            return new SizedMap<>(PersistentMap.<K, V>empty(), 0, this);
        }
    }

    @Nullable
    V get(K key) {
        return map.get(key);
    }

    public Collection<V> values() {
        return map.values();
    }

    int size() {
        return map.size();
    }

    boolean isEmpty() {
        return map.isEmpty();
    }

    SizedMap<K, V> with(K key, V value) {
        var before = map.get(key);
        long withValue = bytes + sizer.values.applyAsLong(value);
        if (before != null)
            return new SizedMap<>(map.with(key, value), withValue - sizer.values.applyAsLong(before), sizer);
        return new SizedMap<>(
                map.with(sizer.keys.shared(key, map), value), withValue + sizer.keys.bytes(key, map), sizer);
    }

    SizedMap<K, V> without(K key) {
        var before = map.get(key);
        if (before == null) return this;
        var left = map.without(key);
        return new SizedMap<>(left, bytes - sizer.keys.bytes(key, left) - sizer.values.applyAsLong(before), sizer);
    }

    /// Returns a copy without the keys in `[first, end)`, which must be those of one topic.
    SizedMap<K, V> withoutRange(K first, K end) {
        var gone = map.subMap(first, end);
        if (gone.isEmpty()) return this;
        var left = map.withoutRange(first, end);
        // The keys of one topic have the same size. Objects that they share are counted only for the first.
        long freed =
                sizer.keys.bytes(gone.firstKey(), left) + (gone.size() - 1) * sizer.keys.bytes(gone.firstKey(), gone);
        for (var value : gone.values()) freed += sizer.values.applyAsLong(value);
        return new SizedMap<>(left, bytes - freed, sizer);
    }
}
