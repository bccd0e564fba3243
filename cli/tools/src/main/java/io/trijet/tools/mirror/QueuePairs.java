// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.mirror;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.common.message.MessageQueue;

/// Which queue of a topic is copied to which. Queues keep their numbers, and brokers their order, so that the pairs
/// stay the same when a topic gets more queues. Pure.
final class QueuePairs {
    private QueuePairs() {}

    /// Empty while `to` has no queues.
    static Map<MessageQueue, MessageQueue> of(Collection<MessageQueue> from, Collection<MessageQueue> to) {
        if (to.isEmpty()) return Map.of();
        var targets = List.copyOf(brokers(to).values());
        var pairs = new LinkedHashMap<MessageQueue, MessageQueue>();
        int number = 0;
        for (var queues : brokers(from).values()) {
            var partners = targets.get(number++ % targets.size());
            for (var queue : queues) pairs.put(queue, partners.get(queue.getQueueId() % partners.size()));
        }
        return pairs;
    }

    private static Map<String, List<MessageQueue>> brokers(Collection<MessageQueue> queues) {
        var brokers = new LinkedHashMap<String, List<MessageQueue>>();
        queues.stream()
                .sorted()
                .forEach(queue -> brokers.computeIfAbsent(queue.getBrokerName(), _ -> new ArrayList<>())
                        .add(queue));
        return brokers;
    }
}
