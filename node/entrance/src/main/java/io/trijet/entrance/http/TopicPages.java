// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.api.answer.ConsolePages.TopicList;
import io.trijet.api.answer.ConsolePages.TopicPage;
import io.trijet.api.answer.ConsolePages.TopicProducer;
import io.trijet.api.answer.ConsolePages.TopicQueue;
import io.trijet.api.answer.NodeRows.TopicRow;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.TopicProducers;
import io.trijet.protocol.name.Names;
import io.trijet.shard.view.NodeView;
import io.trijet.shard.view.NodeView.ShardView;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.QueueRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;

/// The console's views of topics: a searchable list, and one topic with its queues and consumer groups. Pure.
final class TopicPages {
    private TopicPages() {}

    /// The optional kinds of topics to include in a list: `internal` for retry, dead-letter and system topics, and
    /// `empty` for topics without retained messages.
    record Kinds(boolean internal, boolean empty) {}

    static TopicList list(NodeView view, ListPart part, Kinds kinds) {
        var volumes = new Volumes(view);
        var found = view.topics().stream()
                .filter(topic -> topic.name().contains(part.search()))
                .filter(topic -> kinds.internal() || !isInternal(topic.name()))
                .filter(topic -> kinds.empty() || volumes.of(topic.name()).messages() > 0)
                .toList();
        var orders = new TreeMap<String, Comparator<TopicConfig>>(Map.of(
                "topic", Comparator.comparing(TopicConfig::name),
                "messages",
                        Comparator.comparingLong(
                                topic -> volumes.of(topic.name()).messages()),
                "bytes",
                        Comparator.comparingLong(
                                topic -> volumes.of(topic.name()).bytes().orElse(0L)),
                "writeQueues", Comparator.comparingInt(TopicConfig::writeQueues)));
        return new TopicList(
                found.size(),
                part.page(part.sorted(found, orders)).stream()
                        .map(topic -> row(topic, volumes.of(topic.name())))
                        .toList());
    }

    /// A cache of topic volumes, so that sorting computes each volume only once.
    private record Volumes(NodeView view, Map<String, TopicVolume> known) {
        Volumes(NodeView view) {
            this(view, new HashMap<>());
        }

        TopicVolume of(String topic) {
            return known.computeIfAbsent(topic, name -> TopicVolume.of(view, name));
        }
    }

    private static boolean isInternal(String topic) {
        return Names.isSystemTopic(topic) || Names.groupOf(topic).isPresent();
    }

    /// Returns the details of one topic. `rangesOf` returns the offset ranges of the topic's queues in a shard, if
    /// known.
    static TopicPage one(
            NodeView view,
            String name,
            BiFunction<ShardView, String, Optional<SortedMap<QueueKey, QueueRange>>> rangesOf,
            TopicGroups.Listing groups,
            List<MemberSurvey.Reply<TopicProducers>> producers) {
        var topic = view.topics().stream()
                .filter(known -> known.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new Problem(
                        404,
                        "No such topic",
                        "topic '" + name + "' does not exist",
                        "GET /v1/console/topics lists them"));
        var queues = new ArrayList<TopicQueue>();
        var volume = TopicVolume.NOTHING;
        for (var shard : view.shards()) {
            var ranges = rangesOf.apply(shard, name).orElse(Collections.emptySortedMap());
            for (var entry : ranges.entrySet()) {
                var range = entry.getValue();
                queues.add(
                        new TopicQueue(shard.name(), entry.getKey().queueId(), range.minOffset(), range.maxOffset()));
                volume = volume.plus(TopicVolume.of(shard, name, range.maxOffset() - range.minOffset()));
            }
        }
        return new TopicPage(
                row(topic, volume),
                topic.attributes(),
                queues,
                groups.consumers(),
                producers(producers),
                MemberSurvey.missing(producers),
                groups.missingShards());
    }

    /// Returns the topic's producers, busiest first. The counts of all replicas are summed, so leader changes do
    /// not affect them.
    private static List<TopicProducer> producers(List<MemberSurvey.Reply<TopicProducers>> replies) {
        var sums = new HashMap<List<String>, TopicProducer>();
        for (var reply : replies)
            for (var one : reply.answer().map(TopicProducers::producers).orElse(List.of()))
                sums.merge(
                        List.of(one.sender(), one.host()),
                        new TopicProducer(one.sender(), one.host(), one.perSecond(), one.messages()),
                        (a, b) -> new TopicProducer(
                                a.sender(), a.host(), a.perSecond() + b.perSecond(), a.messages() + b.messages()));
        return sums.values().stream()
                .sorted(Comparator.comparingDouble(TopicProducer::perSecond)
                        .thenComparingLong(TopicProducer::messages)
                        .reversed())
                .toList();
    }

    static TopicRow row(TopicConfig topic, TopicVolume volume) {
        return new TopicRow(
                topic.name(),
                topic.readQueues(),
                topic.writeQueues(),
                topic.permission(),
                volume.messages(),
                volume.bytes());
    }

    /// Returns the number of retained messages in the topic.
    static long messages(NodeView view, String topic) {
        return view.shards().stream()
                .flatMap(shard -> ranges(shard, topic).values().stream())
                .mapToLong(range -> range.maxOffset() - range.minOffset())
                .sum();
    }

    /// Returns the offset ranges of the topic's queues in a shard, omitting queues that never had a message.
    static SortedMap<QueueKey, QueueRange> ranges(ShardView shard, String topic) {
        return shard.ranges().subMap(new QueueKey(topic, 0), new QueueKey(topic, Integer.MAX_VALUE));
    }
}
