// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.CachedReads;
import io.trijet.environment.Job;
import io.trijet.environment.NestedReads;
import io.trijet.environment.ReadPriority;
import io.trijet.storage.StartupProgress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The boundaries that one change to many queues needs, such as the deletion of a segment. They are found beforehand,
/// in steps, so that the change itself is atomic and reads no file. Owned by the shard's lane.
final class PreparedBoundaries {
    /// The heap size of a `QueueBoundary` and its map entry.
    private static final int BOUNDARY_BYTES = 96;

    private final QueueRuns runs;
    private final ReadPriority priority;
    private Map<ConsumeQueue, QueueBoundary> boundaries = Map.of();

    PreparedBoundaries(QueueRuns runs, ReadPriority priority) {
        this.runs = runs;
        this.priority = priority;
    }

    /// Returns true if the boundary of each queue at its position is known. Otherwise finds the missing ones, and
    /// then runs `retry`. That must call this method again, because files may have been written or merged
    /// meanwhile.
    boolean prepare(
            ConsumeQueues index,
            Collection<ConsumeQueue> queues,
            ToLongFunction<ConsumeQueue> positionOf,
            Runnable retry)
            throws IOException {
        return new QueueBatches<>(index.context, plan(queues, positionOf), batch -> find(index, batch))
                .read(priority, retry);
    }

    /// Finds the boundaries within this task, if the caller may wait for the disk, as at startup.
    void prepareIfBlocking(
            ConsumeQueues index, Collection<ConsumeQueue> queues, ToLongFunction<ConsumeQueue> positionOf)
            throws IOException {
        if (CachedReads.mode() != CachedReads.Mode.BLOCK) return;
        var missing = plan(queues, positionOf);
        var progress = new StartupProgress(index.context.clock(), "finding the queue starts", missing.size(), "queues");
        int batchItems = index.tuning.get(QueueBatches.BATCH_ITEMS);
        try {
            for (int first = 0; first < missing.size(); first += batchItems) {
                var batch = missing.subList(first, Math.min(missing.size(), first + batchItems));
                findBlocking(index, batch);
                progress.advance(batch.size());
            }
        } catch (DamagedRunException e) {
            throw index.abortRead(e);
        }
    }

    /// Searches in rounds. The I/O threads prefetch the next block of every search, so that the blocking reads of a
    /// round overlap. Progress does not depend on those threads.
    private void findBlocking(ConsumeQueues index, List<QueueBoundary> batch) throws DamagedRunException {
        for (var boundary : batch) boundary.locate(runs);
        while (!searchOrPrefetch(index, batch)) for (var boundary : batch) boundary.probe();
    }

    private static boolean searchOrPrefetch(ConsumeQueues index, List<QueueBoundary> batch) throws DamagedRunException {
        boolean areFound = true;
        for (var boundary : batch)
            areFound &= Job.readOrPrefetch(index.context.lane(), ReadPriority.CLIENT, () -> {
                        boundary.search();
                        return boundary;
                    })
                    .isPresent();
        return areFound;
    }

    /// Keeps only the boundaries that these queues need, and returns those that are yet to be found.
    private List<QueueBoundary> plan(Collection<ConsumeQueue> queues, ToLongFunction<ConsumeQueue> positionOf) {
        var needed = new HashMap<ConsumeQueue, QueueBoundary>();
        var missing = new ArrayList<QueueBoundary>();
        for (var queue : queues) {
            long position = positionOf.applyAsLong(queue);
            if (!queue.isStoredAround(position)) continue;
            var run = runs.at(position);
            var boundary = get(queue, run, position);
            if (boundary == null) {
                boundary = new QueueBoundary(queue, run, position);
                missing.add(boundary);
            }
            needed.put(queue, boundary);
        }
        boundaries = needed;
        return missing;
    }

    private void find(ConsumeQueues index, List<QueueBoundary> batch) throws IOException {
        try {
            // Neighbouring queues share a page of the table, so only their entries are loaded in parallel.
            for (var boundary : batch) boundary.locate(runs);
            NestedReads.each(batch, QueueBoundary::search);
        } catch (DamagedRunException e) {
            throw index.abortRead(e);
        }
    }

    @Nullable
    QueueBoundary get(ConsumeQueue queue, RunFile run, long position) {
        var known = boundaries.get(queue);
        return known != null && known.answers(run, position) ? known : null;
    }

    void clear() {
        boundaries = Map.of();
    }

    long heapBytes() {
        return (long) BOUNDARY_BYTES * boundaries.size();
    }
}
