// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.storage.PersistentMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An immutable sorted map of maps: values by a name and a key, such as offsets by consumer group and queue.
///
/// A changed map shares everything unchanged. A name without keys is removed; `none` is the empty map returned for it.
/// `size` counts the values.
record NestedMap<K extends Comparable<? super K>, V>(
        SizedMap<String, SizedMap<K, V>> byName, SizedMap<K, V> none, int size) {
    /// A value with its name and key.
    record Element<K, V>(String name, K key, V value) {}

    static <K extends Comparable<? super K>, V> NestedMap<K, V> empty(SizedMap.Sizer<K, V> sizer) {
        return new NestedMap<>(
                StateSizes.<SizedMap<K, V>>byName(StateSizes::map).empty(), sizer.empty(), 0);
    }

    long bytes() {
        return byName.bytes();
    }

    Collection<String> names() {
        return byName.map().keySet();
    }

    PersistentMap<K, V> of(String name) {
        return sized(name).map();
    }

    SizedMap<K, V> sized(String name) {
        var one = byName.get(name);
        return one == null ? none : one;
    }

    @Nullable
    V get(String name, K key) {
        return of(name).get(key);
    }

    NestedMap<K, V> with(String name, K key, V value) {
        return with(name, sized(name).with(key, value));
    }

    NestedMap<K, V> without(String name, K key) {
        return with(name, sized(name).without(key));
    }

    NestedMap<K, V> without(String name) {
        return with(name, none);
    }

    /// Returns the names that have a key in `[first, end)`. Scans all names.
    Collection<String> namesInRange(K first, K end) {
        var found = new ArrayList<String>();
        for (var each : byName.map().entrySet()) {
            var next = each.getValue().map().ceilingKey(first);
            if (next != null && next.compareTo(end) < 0) found.add(each.getKey());
        }
        return found;
    }

    /// Returns a copy without the keys in `[first, end)` under any name. Scans all names.
    NestedMap<K, V> withoutRange(K first, K end) {
        var changed = this;
        for (var each : byName.map().entrySet()) {
            var kept = each.getValue().withoutRange(first, end);
            if (kept.size() < each.getValue().size()) changed = changed.with(each.getKey(), kept);
        }
        return changed;
    }

    /// Returns a copy without the keys in `[first, end)` under one name.
    NestedMap<K, V> withoutRange(String name, K first, K end) {
        return with(name, sized(name).withoutRange(first, end));
    }

    /// Iterates over all values, ordered by name and key.
    Iterator<Element<K, V>> elements() {
        return new Iterator<>() {
            private final Iterator<Map.Entry<String, SizedMap<K, V>>> names =
                    byName.map().entrySet().iterator();
            private String name = "";
            private Iterator<Map.Entry<K, V>> values = Collections.emptyIterator();

            @Override
            public boolean hasNext() {
                return values.hasNext() || names.hasNext();
            }

            @Override
            public Element<K, V> next() {
                if (!values.hasNext()) {
                    var next = names.next();
                    name = next.getKey();
                    values = next.getValue().map().entrySet().iterator();
                }
                var value = values.next();
                return new Element<>(name, value.getKey(), value.getValue());
            }
        };
    }

    /// Returns a copy in which `values` replaces all entries under the name.
    NestedMap<K, V> with(String name, SizedMap<K, V> values) {
        int newSize = size - of(name).size() + values.size();
        return new NestedMap<>(values.isEmpty() ? byName.without(name) : byName.with(name, values), none, newSize);
    }
}
