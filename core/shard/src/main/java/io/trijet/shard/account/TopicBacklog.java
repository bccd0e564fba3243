// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.account;

import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.state.BrokerState;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.QueueRange;
import java.util.HashMap;
import java.util.Map;

/// Counts the messages of one topic that consumer groups have not read, when their offsets are deleted.
///
/// Each queue is looked up once, so a group takes time only for its own offsets and watermarks. Owned by one
/// `DropTally`.
final class TopicBacklog {
    /// The messages of a queue, including those that are not indexed yet. Those that retention has deleted below
    /// `expirableEnd` count as dropped.
    private record Messages(QueueRange range, long expirableEnd) {
        /// Returns the number of dropped messages of a group that has accounted for those below `settledEnd`.
        long expiredFrom(long settledEnd) {
            return Math.max(0, Math.min(expirableEnd, range.minOffset()) - settledEnd);
        }
    }

    /// The unread messages that are still stored, and those that retention has deleted and that were not counted
    /// yet.
    record Counts(long stored, long expired) {}

    private final String topic;
    private final ConsumeQueues queues;
    private final MessageWriter writer;
    private final Map<QueueKey, Messages> indexed = new HashMap<>();
    /// The queues for which a group has an offset although the index does not know them.
    private final Map<QueueKey, Messages> others = new HashMap<>();

    private long storedCount;

    TopicBacklog(String topic, ConsumeQueues queues, MessageWriter writer) {
        this.topic = topic;
        this.queues = queues;
        this.writer = writer;
        for (var queue : QueueKey.ofTopic(queues.ranges(), topic).keySet()) {
            var messages = messagesOf(queue);
            indexed.put(queue, messages);
            storedCount += count(messages.range);
        }
    }

    private Messages messagesOf(QueueKey queue) {
        return new Messages(
                new QueueRange(queues.minOffset(queue), writer.nextOffset(queue)),
                queues.isWhole(queue) ? 0 : queues.usedEnd(queue));
    }

    private static long count(QueueRange range) {
        return Math.max(0, range.maxOffset() - range.minOffset());
    }

    Counts of(BrokerState state, String group) {
        var offsets = QueueKey.ofTopic(state.offsetsOf(group), topic);
        var watermarks = QueueKey.ofTopic(state.dropTable().watermarksOf(group), topic);
        long stored = storedCount;
        long expired = 0;
        for (var offset : offsets.entrySet()) {
            var messages = indexed.get(offset.getKey());
            if (messages != null) stored -= count(messages.range);
            else messages = others.computeIfAbsent(offset.getKey(), this::messagesOf);
            long first = messages.range.minOffset();
            long next = state.owedFrom(group, offset.getKey(), offset.getValue());
            stored += Math.max(0, messages.range.maxOffset() - Math.max(next, first));
            if (next < first)
                expired += messages.expiredFrom(Math.max(next, watermarks.getOrDefault(offset.getKey(), 0L)));
        }
        for (var watermark : watermarks.entrySet()) {
            var messages = indexed.get(watermark.getKey());
            if (messages != null && !offsets.containsKey(watermark.getKey()))
                expired += messages.expiredFrom(watermark.getValue());
        }
        return new Counts(stored, expired);
    }
}
