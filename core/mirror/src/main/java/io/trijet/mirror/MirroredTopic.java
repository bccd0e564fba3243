// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.environment.Tuning;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.TopicConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// One topic of a mirror: its queues at both sites, and a copier for each source queue that is paired with a
/// destination queue.
final class MirroredTopic {
    private final String name;
    private final SortedMap<MessageQueue, QueueCopier> copiers = new TreeMap<>();
    private final Map<MessageQueue, CopyIndex> indexes = new HashMap<>();
    private final Tuning tuning;
    private final CopyBackRule rule;
    private SortedMap<String, Integer> source = new TreeMap<>();
    private SortedMap<String, Integer> destination = new TreeMap<>();
    private QueuePairs pairs = QueuePairs.NONE;

    MirroredTopic(String name, CopyBackRule rule, Tuning tuning) {
        this.rule = rule;
        this.tuning = tuning;
        this.name = name;
    }

    /// Returns the number of read queues on each shard, omitting shards that have none.
    static SortedMap<String, Integer> counts(SortedMap<String, TopicConfig> byBroker) {
        var counts = new TreeMap<String, Integer>();
        byBroker.forEach((broker, topic) -> {
            if (topic.readQueues() > 0) counts.put(broker, topic.readQueues());
        });
        return counts;
    }

    String name() {
        return name;
    }

    CopyBackRule rule() {
        return rule;
    }

    /// Stops and discards all copiers. Called when the destination lacks the topic, so that new copiers determine
    /// where to resume.
    void startOver() {
        copiers.values().forEach(QueueCopier::stop);
        copiers.clear();
    }

    /// Returns a counter that grows whenever one of the topic's queues may have lost messages or been recreated.
    long changeCount() {
        return indexes.values().stream().mapToLong(CopyIndex::clearCount).sum();
    }

    void atSource(SortedMap<String, Integer> counts) {
        source = counts;
    }

    void atDestination(SortedMap<String, Integer> counts) {
        destination = counts;
    }

    /// Returns the mapping of source queues to destination queues, extending the `recorded` one to cover all
    /// current queues.
    QueuePairs wanted(QueuePairs recorded) {
        return (recorded.count() > pairs.count() ? recorded : pairs).extended(source, destination);
    }

    /// Applies a mapping of source queues to destination queues, and returns the new copiers, which the caller must
    /// start. Stops the copiers of removed or remapped queues. Copiers of a missing shard keep running, because the
    /// shard may just be down.
    List<QueueCopier> pair(QueuePairs agreed, QueueCopier.Shared shared) {
        pairs = agreed;
        copiers.entrySet().removeIf(entry -> {
            var from = entry.getKey();
            boolean isOver = from.queueId() >= source.getOrDefault(from.brokerName(), Integer.MAX_VALUE)
                    || !pairs.of(from).equals(Optional.of(entry.getValue().to()));
            if (isOver) entry.getValue().stop();
            return isOver;
        });
        var added = new ArrayList<QueueCopier>();
        for (var from : unpaired())
            pairs.of(from).ifPresent(to -> {
                added.add(new QueueCopier(shared, new QueueCopier.Pair(from, to, index(to), rule)));
                copiers.put(from, added.getLast());
            });
        return added;
    }

    /// Returns the source queues that have no copier.
    List<MessageQueue> unpaired() {
        return queues(source).stream()
                .filter(queue -> !copiers.containsKey(queue))
                .toList();
    }

    List<MessageQueue> targets() {
        return queues(destination);
    }

    private List<MessageQueue> queues(SortedMap<String, Integer> counts) {
        return counts.entrySet().stream()
                .flatMap(broker -> IntStream.range(0, broker.getValue())
                        .mapToObj(id -> new MessageQueue(name, broker.getKey(), id)))
                .toList();
    }

    /// Returns the default queue mapping for the opposite direction, used if the reverse mirror has not recorded
    /// its own.
    QueuePairs defaultReversePairs() {
        return QueuePairs.NONE.extended(/* source= */ destination, /* destination= */ source);
    }

    CopyIndex index(MessageQueue target) {
        return indexes.computeIfAbsent(target, _ -> new CopyIndex(tuning));
    }

    SortedMap<MessageQueue, QueueCopier> copiers() {
        return copiers;
    }
}
