// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.body.ConsumeFrom;
import io.trijet.simulation.checker.QueueId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// How an application has set up a remoting consumer.
///
/// `queueCounts` has the subscribed topics, with their queues per shard in the routes that the process gets at its
/// start. `fromMillis` is the time for `CONSUME_FROM_TIMESTAMP`. With `isHanging`, the listener never returns. Without
/// a `listener` of its own, the application succeeds at once.
record ConsumerSettings(
        SortedMap<String, Integer> queueCounts,
        boolean isLitePull,
        ConsumeFrom from,
        long fromMillis,
        boolean isHanging,
        MessageFilter filter,
        Optional<ListenerCalls.Listener> listener) {
    /// Creates the settings of a consumer without a filter, whose listener takes no time or hangs.
    ConsumerSettings(
            SortedMap<String, Integer> queueCounts,
            boolean isLitePull,
            ConsumeFrom from,
            long fromMillis,
            boolean isHanging) {
        this(queueCounts, isLitePull, from, fromMillis, isHanging, MessageFilter.ALL, Optional.empty());
    }

    /// Returns the default settings for one topic.
    static ConsumerSettings defaults(String topic, int queueCount, boolean isLitePull) {
        return new ConsumerSettings(
                new TreeMap<>(Map.of(topic, queueCount)), isLitePull, ConsumeFrom.CONSUME_FROM_LAST_OFFSET, 0, false);
    }

    /// Returns the topic's filter. A retry topic has none.
    MessageFilter filter(String topic) {
        return queueCounts.containsKey(topic) ? filter : MessageFilter.ALL;
    }

    /// Returns the policy in the heartbeats. A lite pull consumer registers the default, whatever it applies.
    ConsumeFrom registeredFrom() {
        return isLitePull ? ConsumeFrom.CONSUME_FROM_LAST_OFFSET : from;
    }

    /// Returns the topic's queues in the order in which clients assign them. A retry topic has one on each shard.
    List<QueueId> queues(List<String> shards, String topic) {
        return queues(shards, topic, queueCounts.getOrDefault(topic, 1));
    }

    static List<QueueId> queues(List<String> shards, String topic, int queueCount) {
        return shards.stream()
                .flatMap(shard -> IntStream.range(0, queueCount).mapToObj(id -> new QueueId(shard, topic, id)))
                .toList();
    }
}
