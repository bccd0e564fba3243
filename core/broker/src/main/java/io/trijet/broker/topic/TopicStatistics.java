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
import io.trijet.shard.statistics.TrafficStatistics;
import io.trijet.shard.topic.BrokerTopics;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;

/// Handles queries for the offset ranges of a topic's queues in this shard (202). Owned by the shard's lane.
public final class TopicStatistics implements Feature {
    /// The number of index entries that are sampled to estimate a topic's size.
    private static final int SAMPLES = 64;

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
        for (int queueId = 0; queueId < Math.max(topic.readQueues(), topic.writeQueues()); queueId++) {
            var queue = new QueueKey(topic.name(), queueId);
            long max = queues.maxOffset(queue);
            var range =
                    new TopicStats.QueueRange(queues.minOffset(queue), max, finder.storeTimestampOf(queue, max - 1));
            ranges.put(new MessageQueue(topic.name(), brokerName, queueId), range);
        }
        var body = new TopicStats(ranges, statistics.putPerSecond(topic.name())).encode();
        boolean wantsBytes = exchange.request().fields().get(TopicStats.ESTIMATED_BYTES_FIELD) != null;
        exchange.answer(Response.ok(wantsBytes ? estimate(ranges) : Fields.NONE, body));
    }

    /// Estimates the topic's size as its message count times the average size of samples spread evenly over all
    /// queues. Returns no field if no sample can be read.
    private Fields estimate(Map<MessageQueue, TopicStats.QueueRange> ranges) {
        long count = ranges.values().stream()
                .mapToLong(range -> range.maxOffset() - range.minOffset())
                .sum();
        long stride = Math.max(1, Math.ceilDiv(count, SAMPLES));
        var sizes = new LongSummaryStatistics();
        long skipped = 0;
        for (var entry : ranges.entrySet()) {
            var queue = new QueueKey(entry.getKey().topic(), entry.getKey().queueId());
            long offset = entry.getValue().minOffset() + skipped;
            for (; offset < entry.getValue().maxOffset(); offset += stride) sample(queue, offset, sizes);
            skipped = offset - entry.getValue().maxOffset();
        }
        if (count > 0 && sizes.getCount() == 0) return Fields.NONE;
        return Fields.of(TopicStats.ESTIMATED_BYTES_FIELD, Long.toString((long) (count * sizes.getAverage())));
    }

    private void sample(QueueKey queue, long queueOffset, LongSummaryStatistics sizes) {
        try {
            queues.get(queue, queueOffset).ifPresent(entry -> sizes.accept(entry.size()));
        } catch (IOException e) {
            throw new UncheckedIOException("message " + queueOffset + " of queue " + queue, e);
        }
    }
}
