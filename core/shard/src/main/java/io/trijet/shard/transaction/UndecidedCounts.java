// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.transaction;

import io.trijet.storage.PersistentMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/// The number of undecided transactions by topic. Owned by the shard's lane.
final class UndecidedCounts {
    /// The interned topic names, shared by all transactions of a topic.
    private final Map<String, String> names = new HashMap<>();
    private PersistentMap<String, Long> counts = PersistentMap.empty();

    /// Increments the topic's count, and returns its interned name.
    String add(String topic) {
        var shared = names.computeIfAbsent(topic, name -> name);
        counts = counts.with(shared, counts.getOrDefault(shared, 0L) + 1);
        return shared;
    }

    void remove(String topic) {
        long left = Objects.requireNonNull(counts.get(topic)) - 1;
        counts = left == 0 ? counts.without(topic) : counts.with(Objects.requireNonNull(names.get(topic)), left);
        if (left == 0) names.remove(topic);
    }

    Map<String, Long> snapshot() {
        return counts;
    }
}
