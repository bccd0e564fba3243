// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.environment.CachedReads;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.ConsumeStats.ShownRetries;
import io.trijet.protocol.body.ConsumeTimes;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.name.Names;
import io.trijet.shard.ShardContext;
import io.trijet.shard.account.OwedTopics;
import io.trijet.shard.log.StoreTimes;
import io.trijet.shard.request.RequestSteps;
import io.trijet.shard.state.UnacknowledgedMessages;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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

    /// Returns the topics that the group subscribes to or has consumed, without those that it has left.
    SortedSet<String> topicsOf(String group) {
        var found = new TreeSet<>(sources.memberships().subscriptions(group).keySet());
        for (var queue : sources.machine().state().offsetsOf(group).keySet()) found.add(queue.topic());
        if (sources.topics().find(Names.retryTopic(group)) != null) found.add(Names.retryTopic(group));
        found.removeIf(topic -> hasLeft(group, topic));
        return found;
    }

    /// Reads the group's progress in the given topics. A topic that the group has left is omitted while the group runs.
    /// A stopped group's offsets in it can still be read, and reset before it subscribes again.
    void progress(String group, Collection<String> names, RequestSteps steps, Consumer<ConsumeStats> whenRead) {
        var topics = names.stream()
                .flatMap(name -> Stream.ofNullable(counted(group, name)))
                .toList();
        double tps = topics.stream()
                .mapToDouble(topic -> sources.statistics().gotPerSecond(group, topic.name()))
                .sum();
        var rows = topics.stream()
                .flatMap(topic -> queuesOf(topic, topic.readQueues()))
                .map(queue -> progressIn(group, queue));
        readTable(rows, steps, table -> whenRead.accept(new ConsumeStats(table, tps)));
    }

    /// One queue's part of a result. Its offsets are fixed before `read` looks up their times, so that a repeated
    /// read does not chase a moving consumer.
    private record Row<T>(QueueKey queue, CachedReads.Read<T, IOException> read) {}

    private <T> void readTable(Stream<Row<T>> rows, RequestSteps steps, Consumer<SortedMap<MessageQueue, T>> whenRead) {
        var table = new TreeMap<MessageQueue, T>();
        steps.readEach(
                rows.iterator(),
                row -> table.put(
                        new MessageQueue(row.queue.topic(), context.name(), row.queue.queueId()), row.read.call()),
                () -> whenRead.accept(table));
    }

    private static Stream<QueueKey> queuesOf(TopicConfig topic, int count) {
        return IntStream.range(0, count).mapToObj(queueId -> new QueueKey(topic.name(), queueId));
    }

    /// Splits a group's progress into one result for each topic.
    List<ConsumeStats> byTopic(String group, ConsumeStats progress) {
        var tables = new TreeMap<String, SortedMap<MessageQueue, ConsumeStats.Progress>>();
        progress.queues()
                .forEach((queue, row) -> tables.computeIfAbsent(queue.topic(), _ -> new TreeMap<>())
                        .put(queue, row));
        return tables.entrySet().stream()
                .map(topic ->
                        new ConsumeStats(topic.getValue(), sources.statistics().gotPerSecond(group, topic.getKey())))
                .toList();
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
        boolean isOmitted = hasLeft(group, name) && sources.memberships().of(group) != null;
        return isOmitted ? null : sources.topics().find(name);
    }

    /// Returns whether the group has left the topic. The offsets of broadcasting and deleted groups are listed, as in
    /// RocketMQ, so that tools can find them.
    private boolean hasLeft(String group, String topic) {
        return sources.owed().standing(sources.machine().state(), group, topic) == OwedTopics.Standing.LEFT;
    }

    private Row<ConsumeStats.Progress> progressIn(String group, QueueKey queue) {
        long end = queues.maxOffset(queue);
        long consumed = consumed(group, queue);
        // Popped messages count as consumed once they are acknowledged.
        var popped = new UnacknowledgedMessages(sources.machine().state(), group, queue);
        long acknowledged = consumed - popped.messageCount();
        long oldest = popped.oldestOffset(consumed);
        long retried = popped.retriedCount();
        var shown = shownRetries(group, queue);
        return new Row<>(queue, () -> {
            // No message is read if nothing was consumed or the message has expired.
            long lastTimestamp = consumed > 0 ? times.at(queue, consumed - 1).orElse(0) : 0;
            return new ConsumeStats.Progress(end, acknowledged, consumed, lastTimestamp, oldest, retried, shown);
        });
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

    /// Returns the offset from which the group is owed messages, or the queue's minimum if it has never consumed it.
    private long consumed(String group, QueueKey queue) {
        var committed = offsets.committed(group, queue);
        return committed.isEmpty()
                ? queues.minOffset(queue)
                : sources.machine().state().owedFrom(group, queue, committed.getAsLong());
    }

    /// Reads the group's time lag in each queue of the topic. The timestamp of a missing message is -1.
    void times(String group, TopicConfig topic, RequestSteps steps, Consumer<ConsumeTimes> whenRead) {
        var rows = queuesOf(topic, topic.writeQueues()).map(queue -> spanOf(group, queue));
        readTable(rows, steps, table -> whenRead.accept(new ConsumeTimes(table)));
    }

    private Row<ConsumeTimes.Span> spanOf(String group, QueueKey queue) {
        long consumed = new UnacknowledgedMessages(sources.machine().state(), group, queue)
                .oldestOffset(consumed(group, queue));
        long end = queues.maxOffset(queue);
        return new Row<>(queue, () -> {
            long first = at(queue, queues.minOffset(queue));
            long next = at(queue, consumed);
            return new ConsumeTimes.Span(
                    first,
                    at(queue, end - 1),
                    consumed > queues.minOffset(queue) ? at(queue, consumed - 1) : first,
                    next < 0 ? 0 : Math.max(0, context.clock().wallMillis() - next));
        });
    }

    private long at(QueueKey queue, long queueOffset) throws IOException {
        return times.at(queue, queueOffset).orElse(-1);
    }
}
