// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Job;
import io.trijet.environment.Job.Next;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.storage.StorageContext;
import java.io.IOException;
import java.util.List;

/// Many queues for each of which a `Job` reads something, a batch in each step. Owned by the shard's lane.
final class QueueBatches<T> {
    static final Tunable BATCH_ITEMS = new Tunable("QueueBatches.BATCH_ITEMS", 64, 1);

    private final StorageContext context;
    private final List<T> items;
    private final CachedReads.ItemRead<List<T>, IOException> readBatch;
    private int doneCount;

    QueueBatches(StorageContext context, List<T> items, CachedReads.ItemRead<List<T>, IOException> readBatch) {
        this.context = context;
        this.items = items;
        this.readBatch = readBatch;
    }

    /// Returns true if the items are a single, cached batch, which this call has read. Otherwise reads them in later
    /// tasks, and runs `whenDone` in the last one.
    boolean read(ReadPriority priority, Runnable whenDone) throws IOException {
        if (items.size() <= context.tuned(BATCH_ITEMS) && CachedReads.runsIfCached(() -> readBatch.read(items)))
            return true;
        Job.in(context.lane(), "reading the consume queues", priority, () -> step(whenDone))
                .wake();
        return false;
    }

    private Next step(Runnable whenDone) throws IOException, ColdReadException {
        int end = Math.min(items.size(), doneCount + context.tuned(BATCH_ITEMS));
        CachedReads.attemptStep(() -> readBatch.read(items.subList(doneCount, end)));
        doneCount = end;
        if (end < items.size()) return Next.MORE;
        whenDone.run();
        return Next.DONE;
    }
}
