// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import io.trijet.shard.request.RequestSteps;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Identifies the first message of a queue at or after an offset.
public record QueuePlace(QueueKey queue, long queueOffset) {
    /// The position reported if the message and all later ones in its queue have been deleted.
    public static final long DELETED = -1;

    /// The position reported for a kept message whose index entry is damaged, until that is repaired.
    public static final long UNKNOWN = -2;

    private static final int MAX_PLACES = 256;

    /// Looks up the log positions of the given queue offsets in the index, without reading messages. Resolves only
    /// the first `MAX_PLACES`, so that the caller can keep to a deadline.
    public static void positions(
            List<QueuePlace> places, ConsumeQueues queues, RequestSteps steps, Consumer<List<Long>> whenFound) {
        var found = new long[Math.min(places.size(), MAX_PLACES)];
        steps.readEach(
                IntStream.range(0, found.length).iterator(),
                i -> found[i] = places.get(i).position(queues),
                () -> whenFound.accept(LongStream.of(found).boxed().toList()));
    }

    private long position(ConsumeQueues queues) throws IOException {
        if (queueOffset >= queues.maxOffset(queue)) return queues.position();
        long first = Math.max(queueOffset, queues.minOffset(queue));
        if (first == queues.maxOffset(queue)) return DELETED;
        return queues.get(queue, first).map(QueueEntry::record).orElse(UNKNOWN);
    }
}
