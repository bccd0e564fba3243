// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.storage.PersistentMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The offset ranges of all queues, as immutable maps that share unchanged entries.
///
/// Owned by `ConsumeQueues`, which reports each queue that has changed; repeated reports only test a flag.
final class QueueRanges {
    private final List<ConsumeQueue> changed = new ArrayList<>();
    private PersistentMap<QueueKey, QueueRange> known = PersistentMap.empty();

    void changed(ConsumeQueue queue) {
        if (queue.isNoted()) return;
        queue.setNoted(true);
        changed.add(queue);
    }

    void added(ConsumeQueue queue) {
        known = known.with(queue.key(), queue.range());
    }

    /// Returns an equal key that shares its topic string with the topic's known queues.
    QueueKey withSharedTopic(QueueKey key) {
        var others = QueueKey.ofTopic(known, key.topic());
        return others.isEmpty() ? key : new QueueKey(others.firstKey().topic(), key.queueId());
    }

    /// Removes the range of a queue that was dropped.
    void removed(ConsumeQueue queue) {
        queue.setNoted(false);
        known = known.without(queue.key());
    }

    /// Rebuilds the map from scratch with exactly the given queues.
    void restart(Collection<ConsumeQueue> queues) {
        for (var queue : changed) queue.setNoted(false);
        changed.clear();
        var all = new TreeMap<QueueKey, QueueRange>();
        for (var queue : queues) all.put(queue.key(), queue.range());
        known = PersistentMap.copyOf(all);
    }

    SortedMap<QueueKey, QueueRange> asOfNow() {
        for (var queue : changed) {
            // Skip a queue that was removed after it changed.
            if (!queue.isNoted()) continue;
            queue.setNoted(false);
            known = known.with(queue.key(), queue.range());
        }
        changed.clear();
        return known;
    }
}
