// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/// Reads something for each of many queues, a batch in each task, and loads what is cold in between. It ends silently
/// if the index is closed. Owned by the shard's lane.
final class ReadSteps<T> {
    static final Tunable BATCH_ITEMS = new Tunable("ReadSteps.BATCH_ITEMS", 64, 1);

    private final RunIndex index;
    private final List<T> items;
    private final ReadPriority priority;
    private final CachedReads.ItemRead<List<T>, IOException> readBatch;
    private int doneCount;

    ReadSteps(
            RunIndex index,
            List<T> items,
            ReadPriority priority,
            CachedReads.ItemRead<List<T>, IOException> readBatch) {
        this.index = index;
        this.items = items;
        this.priority = priority;
        this.readBatch = readBatch;
    }

    /// Returns true if this call has read everything. Otherwise continues in later tasks, and runs `whenDone` in
    /// the last one.
    boolean run(Runnable whenDone) throws IOException {
        int end = Math.min(items.size(), doneCount + index.tuning.get(BATCH_ITEMS));
        try {
            CachedReads.attemptStep(() -> readBatch.read(items.subList(doneCount, end)));
        } catch (ColdReadException cold) {
            cold.load(index.context.lane(), priority, () -> resume(whenDone));
            return false;
        }
        doneCount = end;
        if (end < items.size()) index.context.lane().yieldThen(() -> resume(whenDone));
        return end == items.size();
    }

    private void resume(Runnable whenDone) {
        try {
            if (!index.isClosed() && run(whenDone)) whenDone.run();
        } catch (IOException e) {
            throw new UncheckedIOException("reading the consume queues", e);
        }
    }
}
