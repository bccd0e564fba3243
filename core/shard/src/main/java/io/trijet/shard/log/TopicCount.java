// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueCursor;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.record.CorruptRecordException;
import java.io.IOException;
import java.util.ArrayDeque;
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
    /// The queues of this round that have no cursor yet.
    private final ArrayDeque<QueueKey> unopened = new ArrayDeque<>();
    /// The log position at which this round ends.
    private long to;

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
    void begin(long begin) {
        size.removeBelow(begin);
        cursors.clear();
        to = queues.position();
        unopened.clear();
        unopened.addAll(QueueKey.ofTopic(queues.ranges(), topic).keySet());
    }

    private void open(QueueKey queue) throws IOException {
        long offset = next.getOrDefault(queue, 0L);
        if (offset < queues.maxOffset(queue))
            add(new QueueCursor(queues, queue, offset, to, cursors.size() + unopened.size()));
    }

    private void add(QueueCursor cursor) {
        if (cursor.hasNext()) cursors.add(cursor);
        else next.put(cursor.queue(), cursor.offset());
    }

    /// Counts up to `maxMessages` more messages. Returns false when the round is complete. After a cold read, it
    /// continues where it stopped.
    boolean countSome(int maxMessages) throws IOException, ColdReadException {
        for (; !unopened.isEmpty(); unopened.remove()) CachedReads.attemptStep(() -> open(unopened.element()));
        for (int i = 0; i < maxMessages; i++) {
            var cursor = cursors.peek();
            if (cursor == null) return false;
            count(cursor);
        }
        return true;
    }

    /// Counts the first cursor's message and advances it. A corrupt entry ends the round, and the next one retries it.
    private void count(QueueCursor cursor) throws IOException, ColdReadException {
        var entry = cursor.entry();
        try {
            CachedReads.attemptStep(cursor::advance);
        } catch (CorruptRecordException e) {
            size.add(entry.record(), entry.size());
            cursors.forEach(each -> next.put(each.queue(), each.offset()));
            cursors.clear();
            throw e;
        }
        size.add(entry.record(), entry.size());
        add(cursors.remove());
    }
}
