// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.protocol.body.MessageQueue;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The mapping of a topic's source queues to destination queues. A broker name maps to one broker name, and queues keep
/// their ids if the destination has enough queues. A pair is kept as long as its target exists. Pure.
///
/// Text form: `broker-a>broker-x:0,1,0;broker-b>broker-y:0`, which lists the target of each source queue, starting with
/// queue 0.
record QueuePairs(SortedMap<String, Targets> bySource) {
    static final QueuePairs NONE = new QueuePairs(new TreeMap<>());
    private static final Pattern PART = Pattern.compile("([^>;]+)>([^;]+):([0-9,]+)");

    record Targets(String broker, List<Integer> queueIds) {}

    /// Parses the text form, skipping malformed parts.
    static QueuePairs parse(String text) {
        var pairs = new TreeMap<String, Targets>();
        PART.matcher(text).results().forEach(part -> {
            var ids = List.of(part.group(3).split(",", -1));
            if (ids.stream().allMatch(id -> id.matches("[0-9]{1,9}")))
                pairs.put(
                        part.group(1),
                        new Targets(
                                part.group(2),
                                ids.stream().map(Integer::valueOf).toList()));
        });
        return new QueuePairs(pairs);
    }

    /// Returns this mapping extended to every source queue. Both arguments map shard names to queue counts. A new
    /// source shard is paired with the destination's least used shard.
    QueuePairs extended(SortedMap<String, Integer> source, SortedMap<String, Integer> destination) {
        if (destination.isEmpty()) return this;
        var pairs = new TreeMap<>(bySource);
        source.forEach((name, count) -> {
            var known = pairs.getOrDefault(name, new Targets(leastUsed(pairs, destination.keySet()), List.of()));
            var room = destination.get(known.broker);
            // RocketMQ does not list a broker while it is down, so keep its pairs.
            if (room == null) return;
            var ids = IntStream.range(0, Math.max(count, known.queueIds.size()))
                    .mapToObj(id -> id < known.queueIds.size() && known.queueIds.get(id) < room
                            ? known.queueIds.get(id)
                            : Integer.valueOf(id % room));
            pairs.put(name, new Targets(known.broker, ids.toList()));
        });
        return new QueuePairs(pairs);
    }

    private static String leastUsed(Map<String, Targets> pairs, Set<String> brokers) {
        return Collections.min(
                brokers,
                Comparator.comparingLong(broker -> pairs.values().stream()
                        .filter(targets -> targets.broker.equals(broker))
                        .count()));
    }

    Optional<MessageQueue> of(MessageQueue from) {
        return Optional.ofNullable(bySource.get(from.brokerName()))
                .filter(targets -> from.queueId() < targets.queueIds.size())
                .map(targets -> new MessageQueue(from.topic(), targets.broker, targets.queueIds.get(from.queueId())));
    }

    /// Returns the number of mapped source queues. A mirror's mapping never shrinks, so of two versions the one
    /// with the higher count is newer.
    int count() {
        return bySource.values().stream()
                .mapToInt(targets -> targets.queueIds.size())
                .sum();
    }

    @Override
    public String toString() {
        return bySource.entrySet().stream()
                .map(pair -> pair.getKey() + ">" + pair.getValue().broker + ":"
                        + pair.getValue().queueIds.stream().map(String::valueOf).collect(Collectors.joining(",")))
                .collect(Collectors.joining(";"));
    }
}
