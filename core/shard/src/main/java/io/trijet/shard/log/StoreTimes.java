// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.protocol.message.MessageCodec;
import io.trijet.storage.Log;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.record.CorruptRecordException;
import java.io.IOException;
import java.util.OptionalLong;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;

/// Finds the store time of a queue's messages, and messages by store time. Store times do not decrease within a queue
/// unless a clock was wrong, so a search reads and verifies about twenty messages. After a wrong clock it may return a
/// message before the correct one. The same holds for archived messages, which are not read: each is given the time of
/// the newest message in its file. Owned by the shard's lane.
public final class StoreTimes {
    private final ConsumeQueues queues;
    private final Log log;
    private final LongFunction<OptionalLong> archived;

    /// Creates an instance for queues without archived messages.
    public StoreTimes(ConsumeQueues queues, Log log) {
        this(queues, log, _ -> OptionalLong.empty());
    }

    /// Creates an instance. Given the position of a record that is only in the archive, `archived` returns the
    /// newest store time in that record's file.
    public StoreTimes(ConsumeQueues queues, Log log, LongFunction<OptionalLong> archived) {
        this.queues = queues;
        this.log = log;
        this.archived = archived;
    }

    /// Returns the store time of the message at this offset, or empty if the queue has no such message.
    public OptionalLong at(QueueKey queue, long queueOffset) throws IOException {
        var entry = queues.get(queue, queueOffset);
        if (entry.isEmpty()) return OptionalLong.empty();
        var found = entry.get();
        var newest = archived.apply(found.record());
        if (newest.isPresent()) return newest;
        try (var view = log.read(found.record(), found.position(), found.size())) {
            return OptionalLong.of(MessageCodec.storeTimestamp(view.bytes(), 0));
        }
    }

    /// Starts a search for the first message stored at or after `millis`. It finds the queue's max offset if there
    /// is none.
    public Search firstFrom(QueueKey queue, long millis) {
        return new Search(queue, stored -> stored >= millis, 0);
    }

    /// Starts a search for the last message stored at or before `millis`. It finds the queue's min offset if there
    /// is none.
    public Search lastUntil(QueueKey queue, long millis) {
        var search = new Search(queue, stored -> stored > millis, 1);
        if (millis == Long.MAX_VALUE) search.low = search.high;
        return search;
    }

    /// A binary search among the messages that a queue had when the search began. After a cold read it continues
    /// where it stopped, so it needs only one message in the page cache at a time.
    public final class Search {
        private final QueueKey queue;
        private final LongPredicate isLate;

        /// The distance of the result from the first late message.
        private final int backCount;

        private long low;
        private long high;

        private Search(QueueKey queue, LongPredicate isLate, int backCount) {
            this.queue = queue;
            this.isLate = isLate;
            this.backCount = backCount;
            low = queues.minOffset(queue);
            high = queues.maxOffset(queue);
        }

        public QueueKey queue() {
            return queue;
        }

        /// Completes the search, and returns the offset found, within the queue's current range. Once it has
        /// returned, further calls read nothing. Throws if it meets a damaged message or index entry.
        public long offset() throws IOException {
            while (low < high) {
                long middle = low + (high - low) / 2;
                var stored = at(queue, middle);
                if (stored.isEmpty() && middle >= queues.minOffset(queue) && middle < queues.maxOffset(queue))
                    throw new CorruptRecordException(-1, "no entry of queue " + queue + " at offset " + middle);
                if (stored.isPresent() && isLate.test(stored.getAsLong())) high = middle;
                else low = middle + 1;
            }
            return Math.clamp(low - backCount, queues.minOffset(queue), queues.maxOffset(queue));
        }
    }
}
