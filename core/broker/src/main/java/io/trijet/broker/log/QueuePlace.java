// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import io.trijet.environment.Clock;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/// Identifies the first message of a queue at or after an offset.
public record QueuePlace(QueueKey queue, long queueOffset) {
    /// The position reported if the message and all later ones in its queue have been deleted.
    public static final long DELETED = -1;

    private static final long STEP_NANOS = 500_000;

    /// Looks up the log positions of the given queue offsets in the index, without reading messages. Runs on the
    /// shard's lane and stops after a short time, so it may resolve only the first few, but at least one.
    public static List<Long> positions(List<QueuePlace> places, ConsumeQueues queues, Clock clock) {
        long begunNanos = clock.nanos();
        var found = new ArrayList<Long>();
        for (var place : places) {
            found.add(place.position(queues));
            if (clock.nanos() - begunNanos > STEP_NANOS) break;
        }
        return found;
    }

    private long position(ConsumeQueues queues) {
        if (queueOffset >= queues.maxOffset(queue)) return queues.position();
        try {
            return queues.get(queue, Math.max(queueOffset, queues.minOffset(queue)))
                    .map(QueueEntry::record)
                    .orElse(DELETED);
        } catch (IOException e) {
            throw new UncheckedIOException("queue " + queue, e);
        }
    }
}
