// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueCursor;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.record.CorruptRecordException;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;

/// Counts the messages of one topic for its `TopicSize`, each once, in log order. Reads only their consume queue
/// entries. Owned by the shard's lane.
final class TopicCount {
    private final ConsumeQueues queues;
    private final String topic;
    private final TopicSize size;
    /// The offset in each queue at which the next round of counting starts. It is updated only when a round
    /// finishes with the queue.
    private final Map<QueueKey, Long> next = new HashMap<>();

    private final PriorityQueue<QueueCursor> cursors = new PriorityQueue<>();

    TopicCount(ConsumeQueues queues, String topic, long maxBytes) {
        this.queues = queues;
        this.topic = topic;
        this.size = new TopicSize(maxBytes);
    }

    String topic() {
        return topic;
    }

    TopicSize size() {
        return size;
    }

    /// Starts a round that counts the messages added since the last one. Messages below the log position `begin`
    /// have been deleted, and are subtracted from the topic's size.
    void begin(long begin) throws IOException {
        size.removeBelow(begin);
        cursors.clear();
        long to = queues.position();
        for (var queue : QueueKey.ofTopic(queues.ranges(), topic).keySet()) {
            long offset = next.getOrDefault(queue, 0L);
            if (offset < queues.maxOffset(queue)) add(new QueueCursor(queues, queue, offset, to));
        }
    }

    private void add(QueueCursor cursor) {
        if (cursor.hasNext()) cursors.add(cursor);
        else next.put(cursor.queue(), cursor.offset());
    }

    /// Counts up to `maxMessages` more messages. Returns false when the round is complete.
    boolean countSome(int maxMessages) throws IOException {
        for (int i = 0; i < maxMessages; i++) {
            var cursor = cursors.poll();
            if (cursor == null) return false;
            size.add(cursor.entry().record(), cursor.entry().size());
            advance(cursor);
        }
        return true;
    }

    /// Advances the cursor. A corrupt entry ends the round, and is retried in the next one.
    private void advance(QueueCursor cursor) throws IOException {
        try {
            cursor.advance();
        } catch (CorruptRecordException e) {
            next.put(cursor.queue(), cursor.offset());
            cursors.forEach(other -> next.put(other.queue(), other.offset()));
            cursors.clear();
            throw e;
        }
        add(cursor);
    }
}
