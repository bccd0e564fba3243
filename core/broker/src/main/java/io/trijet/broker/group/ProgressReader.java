// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.ConsumeStats.ShownRetries;
import io.trijet.protocol.body.ConsumeTimes;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.name.Names;
import io.trijet.shard.ShardContext;
import io.trijet.shard.log.StoreTimes;
import io.trijet.shard.state.UnacknowledgedMessages;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import java.io.IOException;
import java.util.Collection;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Computes the progress of consumer groups in the queues of one shard, in messages and in time. Owned by the shard's
/// lane; read-only.
final class ProgressReader {
    /// The estimated heap size of one queue's progress objects, excluding their JSON encoding.
    private static final int QUEUE_BYTES = 140;

    private static final int QUEUE_JSON_BYTES = 140;
    private static final int TOPIC_BYTES = 160;

    private final ShardContext context;
    private final GroupProgress.Sources sources;
    private final ConsumerOffsets offsets;
    private final ConsumeQueues queues;
    private final StoreTimes times;

    ProgressReader(ShardContext context, GroupProgress.Sources sources, ConsumerOffsets offsets) {
        this.context = context;
        this.sources = sources;
        this.offsets = offsets;
        queues = sources.queues();
        times = sources.times();
    }

    /// Returns the topics that the group subscribes to or has consumed.
    SortedSet<String> topicsOf(String group) {
        var found = new TreeSet<>(sources.memberships().subscriptions(group).keySet());
        for (var queue : sources.machine().state().offsetsOf(group).keySet()) found.add(queue.topic());
        if (sources.topics().find(Names.retryTopic(group)) != null) found.add(Names.retryTopic(group));
        return found;
    }

    /// Returns the group's progress in the given topics. A topic that a running group no longer subscribes to is
    /// omitted, because its backlog will never be consumed.
    ConsumeStats progress(String group, Collection<String> names) throws IOException {
        var table = new TreeMap<MessageQueue, ConsumeStats.Progress>();
        double tps = 0;
        for (var name : names) {
            var topic = counted(group, name);
            if (topic == null) continue;
            addProgress(group, topic, table);
            tps += sources.statistics().gotPerSecond(group, name);
        }
        return new ConsumeStats(table, tps);
    }

    /// Estimates the heap size of the result of `progress`, including two copies of its JSON.
    long heapBytes(Collection<String> names) {
        long bytes = 0;
        for (var name : names) {
            var topic = sources.topics().find(name);
            if (topic != null) bytes += heapBytes(name, topic.readQueues());
        }
        return bytes;
    }

    /// Estimates the heap size of one topic's progress. The result of `times` is about as large.
    long heapBytes(String topic, int queueCount) {
        long jsonBytes =
                (long) QUEUE_JSON_BYTES + topic.length() + context.name().length();
        return TOPIC_BYTES + queueCount * (QUEUE_BYTES + 2 * jsonBytes);
    }

    private @Nullable TopicConfig counted(String group, String name) {
        var subscribed = sources.memberships().subscriptions(group).keySet();
        boolean counts = subscribed.isEmpty() || subscribed.contains(name) || name.equals(Names.retryTopic(group));
        return counts ? sources.topics().find(name) : null;
    }

    private void addProgress(String group, TopicConfig topic, SortedMap<MessageQueue, ConsumeStats.Progress> table)
            throws IOException {
        for (int queueId = 0; queueId < topic.readQueues(); queueId++) {
            var queue = new QueueKey(topic.name(), queueId);
            long consumed = consumed(group, queue);
            // Popped messages count as consumed once they are acknowledged.
            var popped = new UnacknowledgedMessages(sources.machine().state(), group, queue);
            // No message is read if nothing was consumed or the message has expired.
            long lastTimestamp = consumed > 0 ? times.at(queue, consumed - 1).orElse(0) : 0;
            table.put(
                    new MessageQueue(topic.name(), context.name(), queueId),
                    new ConsumeStats.Progress(
                            queues.maxOffset(queue),
                            consumed - popped.messageCount(),
                            consumed,
                            lastTimestamp,
                            popped.oldestOffset(consumed),
                            popped.retriedCount(),
                            shownRetries(group, queue)));
        }
    }

    /// Returns the adjustment that reports POP messages being retried as lag of the group's retry topic, rather
    /// than of their original queue. Ordered groups get no adjustment, because their retries block the original
    /// queue.
    private ShownRetries shownRetries(String group, QueueKey queue) {
        var retryTopic = sources.topics().find(Names.retryTopic(group));
        if (retryTopic == null || retryTopic.readQueues() == 0) return ShownRetries.NONE;
        boolean receives = queue.topic().equals(retryTopic.name()) && queue.queueId() == 0;
        var shown =
                receives ? new ShownRetries(0, overtakenInTopics(group)) : new ShownRetries(overtaken(group, queue), 0);
        return shown.equals(ShownRetries.NONE) || sources.groups().config(group).orderly() ? ShownRetries.NONE : shown;
    }

    /// Returns how many of the queue's POP retries are reported under the retry topic: all of them if the group has
    /// acknowledged messages out of order, and otherwise none. This way, a queue in which every message fails still
    /// shows its full lag.
    private long overtaken(String group, QueueKey queue) {
        var popped = sources.machine().state().deliveries(group, queue);
        if (popped.retriedCount() == 0 || Names.isRetryTopic(queue.topic())) return 0;
        long next = consumed(group, queue);
        return next - popped.oldestOffset(next) > popped.messageCount() ? popped.retriedCount() : 0;
    }

    private long overtakenInTopics(String group) {
        long count = 0;
        for (var queue : sources.machine().state().deliveriesOf(group).keySet()) {
            var topic = counted(group, queue.topic());
            if (topic != null && queue.queueId() < topic.readQueues()) count += overtaken(group, queue);
        }
        return count;
    }

    /// Returns the group's committed offset, or the queue's minimum offset if the group has never consumed it.
    private long consumed(String group, QueueKey queue) {
        return offsets.committed(group, queue).orElseGet(() -> queues.minOffset(queue));
    }

    /// Returns the group's time lag in each queue of the topic. The timestamp of a missing message is -1.
    ConsumeTimes times(String group, TopicConfig topic) throws IOException {
        var spans = new TreeMap<MessageQueue, ConsumeTimes.Span>();
        for (int queueId = 0; queueId < topic.writeQueues(); queueId++) {
            var queue = new QueueKey(topic.name(), queueId);
            long consumed = new UnacknowledgedMessages(sources.machine().state(), group, queue)
                    .oldestOffset(consumed(group, queue));
            long first = at(queue, queues.minOffset(queue));
            long next = at(queue, consumed);
            var span = new ConsumeTimes.Span(
                    first,
                    at(queue, queues.maxOffset(queue) - 1),
                    consumed > queues.minOffset(queue) ? at(queue, consumed - 1) : first,
                    next < 0 ? 0 : Math.max(0, context.clock().wallMillis() - next));
            spans.put(new MessageQueue(topic.name(), context.name(), queueId), span);
        }
        return new ConsumeTimes(spans);
    }

    private long at(QueueKey queue, long queueOffset) throws IOException {
        return times.at(queue, queueOffset).orElse(-1);
    }
}
