// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.protocol.message.MessageCodec;
import io.trijet.storage.Log;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import java.io.IOException;
import java.util.OptionalLong;
import java.util.function.LongFunction;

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

    /// Returns the offset of the first message stored at or after `millis`, or the queue's max offset if there is
    /// none.
    public long firstFrom(QueueKey queue, long millis) throws IOException {
        long low = queues.minOffset(queue);
        long high = queues.maxOffset(queue);
        while (low < high) {
            long middle = low + (high - low) / 2;
            var stored = at(queue, middle);
            if (stored.isPresent() && stored.getAsLong() >= millis) high = middle;
            else low = middle + 1;
        }
        return low;
    }

    /// Returns the offset of the last message stored at or before `millis`, or the queue's min offset if there is
    /// none.
    public long lastUntil(QueueKey queue, long millis) throws IOException {
        if (millis == Long.MAX_VALUE) return Math.max(queues.minOffset(queue), queues.maxOffset(queue) - 1);
        return Math.max(queues.minOffset(queue), firstFrom(queue, millis + 1) - 1);
    }
}
