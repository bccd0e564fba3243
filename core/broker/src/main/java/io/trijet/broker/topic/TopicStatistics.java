// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.topic;

import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.TopicStats;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.message.MessageFinder;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.request.RequestSteps;
import io.trijet.shard.statistics.TrafficStatistics;
import io.trijet.shard.topic.BrokerTopics;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Handles queries for the offset ranges of a topic's queues in this shard (202). Owned by the shard's lane.
public final class TopicStatistics implements Feature {
    /// The number of index entries that are sampled to estimate a topic's size.
    private static final int SAMPLES = 64;

    /// The heap size of one queue's part of the result.
    private static final long QUEUE_BYTES = 120;

    private record Sample(QueueKey queue, long queueOffset) {}

    private final String brokerName;
    private final ConsumeQueues queues;
    private final MessageFinder finder;
    private final BrokerTopics topics;
    private final TrafficStatistics statistics;

    public TopicStatistics(
            String brokerName,
            ConsumeQueues queues,
            MessageFinder finder,
            BrokerTopics topics,
            TrafficStatistics statistics) {
        this.brokerName = brokerName;
        this.queues = queues;
        this.finder = finder;
        this.topics = topics;
        this.statistics = statistics;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(AdminRequest.DescribeTopicStats.class, this::describe);
    }

    private void describe(AdminRequest.DescribeTopicStats request, Exchange exchange) {
        var topic = topics.find(request.topic());
        if (topic == null) {
            exchange.reject(ResponseCode.TOPIC_NOT_EXIST, "topic " + request.topic() + " does not exist");
            return;
        }
        var ranges = new TreeMap<MessageQueue, TopicStats.QueueRange>();
        var steps = exchange.steps().retaining(() -> QUEUE_BYTES * ranges.size());
        steps.readEach(
                IntStream.range(0, Math.max(topic.readQueues(), topic.writeQueues()))
                        .iterator(),
                queueId -> ranges.put(
                        new MessageQueue(topic.name(), brokerName, queueId),
                        range(new QueueKey(topic.name(), queueId))),
                () -> respond(topic.name(), ranges, steps, exchange));
    }

    private TopicStats.QueueRange range(QueueKey queue) {
        long max = queues.maxOffset(queue);
        return new TopicStats.QueueRange(queues.minOffset(queue), max, finder.storeTimestampOf(queue, max - 1));
    }

    private void respond(
            String topic,
            SortedMap<MessageQueue, TopicStats.QueueRange> ranges,
            RequestSteps steps,
            Exchange exchange) {
        Consumer<Fields> answer = fields ->
                exchange.answer(Response.ok(fields, new TopicStats(ranges, statistics.putPerSecond(topic)).encode()));
        if (exchange.request().fields().get(TopicStats.ESTIMATED_BYTES_FIELD) == null) answer.accept(Fields.NONE);
        else estimate(ranges, steps, answer);
    }

    /// Estimates the topic's size as its message count times the average size of samples spread evenly over all
    /// queues. Reports no field if no sample can be read.
    private void estimate(
            Map<MessageQueue, TopicStats.QueueRange> ranges, RequestSteps steps, Consumer<Fields> report) {
        long count = ranges.values().stream()
                .mapToLong(range -> range.maxOffset() - range.minOffset())
                .sum();
        var sizes = new LongSummaryStatistics();
        steps.readEach(
                samples(ranges, Math.max(1, Math.ceilDiv(count, SAMPLES))),
                sample -> queues.get(sample.queue, sample.queueOffset).ifPresent(entry -> sizes.accept(entry.size())),
                () -> report.accept(sizeField(count, sizes)));
    }

    private static List<Sample> samples(Map<MessageQueue, TopicStats.QueueRange> ranges, long stride) {
        var samples = new ArrayList<Sample>();
        long skipped = 0;
        for (var entry : ranges.entrySet()) {
            var queue = new QueueKey(entry.getKey().topic(), entry.getKey().queueId());
            long offset = entry.getValue().minOffset() + skipped;
            for (; offset < entry.getValue().maxOffset(); offset += stride) samples.add(new Sample(queue, offset));
            skipped = offset - entry.getValue().maxOffset();
        }
        return samples;
    }

    private static Fields sizeField(long count, LongSummaryStatistics sizes) {
        if (count > 0 && sizes.getCount() == 0) return Fields.NONE;
        return Fields.of(TopicStats.ESTIMATED_BYTES_FIELD, Long.toString((long) (count * sizes.getAverage())));
    }
}
