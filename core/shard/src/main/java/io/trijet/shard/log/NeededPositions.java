// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.environment.Job;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Scope;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;

/// Finds the log position of each queue's first needed message, for one deletion of the log.
///
/// A cold index entry is loaded in the background. Its position is remembered, because the page may be evicted again
/// before retention asks the next time. Owned by the shard's lane.
final class NeededPositions {
    private final Supplier<Scope> term;
    private final ConsumeQueues queues;
    private final Map<QueueKey, Lookup> lookups = new HashMap<>();

    private static final class Lookup {
        final long queueOffset;
        OptionalLong position = OptionalLong.empty();

        Lookup(long queueOffset) {
            this.queueOffset = queueOffset;
        }
    }

    NeededPositions(Supplier<Scope> term, ConsumeQueues queues) {
        this.term = term;
        this.queues = queues;
    }

    /// Returns the position of the message's record, or of an earlier one that was asked for since `forget`.
    /// Returns 0 if this replica does not serve the message, and empty while its entry is being loaded.
    OptionalLong atOrBelow(QueueKey queue, long queueOffset) {
        var lookup = lookups.get(queue);
        if (lookup == null || lookup.queueOffset > queueOffset) {
            lookup = new Lookup(queueOffset);
            lookups.put(queue, lookup);
            read(queue, lookup);
        }
        return lookup.position;
    }

    private void read(QueueKey queue, Lookup lookup) {
        Job.reading(
                        term.get(),
                        "retention of queue " + queue,
                        ReadPriority.BACKGROUND,
                        () -> queues.get(queue, lookup.queueOffset),
                        entry -> lookup.position =
                                OptionalLong.of(entry.map(QueueEntry::record).orElse(0L)))
                .run();
    }

    /// Forgets the positions, once they are used or the log may have changed.
    void forget() {
        lookups.clear();
    }
}
