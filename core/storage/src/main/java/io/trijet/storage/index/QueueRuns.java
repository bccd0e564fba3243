// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.Clock;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.storage.StartupProgress;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// Finds the extents of queues in the runs. It reads their tables through a cache, so memory does not grow with the
/// number of queues multiplied by the number of runs. Owned by `ConsumeQueues`.
final class QueueRuns {
    private static final Tunable RECENT_EXTENTS = new Tunable("QueueRuns.RECENT_EXTENTS", 256, 1);

    private final RunFiles files;
    private final EntryCache cache;
    private final KnownQueues queues;
    private final TablePagesCache tables;
    private final @Nullable Recent[] recent;

    /// The boundaries for the next deletion of the log.
    final PreparedBoundaries forDeletion = new PreparedBoundaries(this, ReadPriority.BACKGROUND);
    /// The boundaries for the next record to be indexed, for which consumers wait.
    final PreparedBoundaries forRecord = new PreparedBoundaries(this, ReadPriority.CLIENT);

    /// A cache entry: the range of index entries that was last read for a queue. `number` identifies the queue.
    private record Recent(int number, QueueExtent extent) {}

    QueueRuns(RunFiles files, KnownQueues queues, EntryCache cache, Tuning tuning) {
        this.queues = queues;
        tables = new TablePagesCache(queues, tuning);
        this.files = files;
        this.cache = cache;
        recent = new Recent[tuning.get(RECENT_EXTENTS)];
    }

    /// Fills the empty `queues` from the index files. Each file lists all queues known when it was written. So a
    /// queue that is missing from one file was deleted, and a queue of the same name in a later file is a new one.
    void load(Clock clock) throws IOException {
        dropClosed();
        tables.clear();
        forDeletion.clear();
        forRecord.clear();
        if (files.runs().isEmpty()) return;
        for (var page : tables.pagesOf(files.runs().getLast()))
            for (var line : QueueTable.read(page)) queues.create(line.key(), line.firstOffset());
        var progress = new StartupProgress(
                clock, "loading the consume queues", files.runs().size(), "files");
        var listed = new BitSet();
        for (var run : files.runs()) {
            listed = load(run, listed);
            progress.advance(1);
        }
    }

    /// Loads one index file's table of queues, and returns the numbers of the queues that it lists.
    private BitSet load(RunFile run, BitSet listedBefore) throws IOException {
        var listed = new BitSet();
        tables.read(run, (queue, line) -> {
            boolean continues = listedBefore.get(queue.number()) && line.firstOffset() == queue.maxOffset();
            if (!continues) queue.restartAt(line.firstOffset());
            queue.stored(run, line.count());
            listed.set(queue.number());
        });
        return listed;
    }

    void added(RunFile run, TablePages pages) {
        tables.add(run, pages);
    }

    /// Forgets the index files that were deleted or replaced.
    void dropClosed() {
        tables.dropClosed();
        Arrays.fill(recent, null);
        cache.clear();
    }

    long heapBytes() {
        return tables.heapBytes();
    }

    long preparedBytes() {
        return forDeletion.heapBytes() + forRecord.heapBytes();
    }

    TablePages table(RunFile run) throws DamagedRunException {
        return tables.get(run);
    }

    /// Returns the boundary of a queue that is stored around `position`. Reads it unless it was prepared.
    QueueBoundary boundary(ConsumeQueue queue, long position) throws DamagedRunException {
        var run = at(position);
        var prepared = forDeletion.get(queue, run, position);
        if (prepared == null) prepared = forRecord.get(queue, run, position);
        if (prepared != null) return prepared;
        var boundary = new QueueBoundary(queue, run, position);
        boundary.locate(this);
        boundary.search();
        return boundary;
    }

    /// Returns the first index file that ends above `position`, which must exist.
    RunFile at(long position) {
        return files.runs().get(indexAt(position));
    }

    private int indexAt(long position) {
        return Bisection.first(files.runs(), run -> run.to() > position);
    }

    /// Returns the queue's range of entries, possibly empty, in an index file that lists the queue.
    QueueExtent extent(ConsumeQueue queue, RunFile run) throws DamagedRunException {
        var pages = table(run);
        for (int page = pages.next(queue.number(), 0);
                page < pages.count();
                page = pages.next(queue.number(), page + 1)) {
            var line = QueueTable.find(cache.page(run, pages, page), queue.key());
            if (line != null) return new QueueExtent(run, line, cache);
        }
        throw run.damagedTable("it lacks the queue " + queue.key());
    }

    /// Returns the extent (the queue's entries in one index file) that contains `queueOffset`. It must be in one of
    /// the files that cover the log range `[from, to)`.
    QueueExtent extentWith(ConsumeQueue queue, long queueOffset, long from, long to) throws DamagedRunException {
        int slot = Math.floorMod(queue.number(), recent.length);
        var known = recent[slot];
        // Most consumers are close to the end, or continue in the file after their last one.
        long likely = to - 1;
        if (known != null && known.number == queue.number() && queue.spans(known.extent.run())) {
            if (known.extent.has(queueOffset)) return known.extent;
            if (known.extent.end() == queueOffset)
                likely = Math.clamp(known.extent.run().to(), from, to - 1);
        }
        var found = search(queue, queueOffset, indexAt(from), indexAt(to - 1), indexAt(likely));
        recent[slot] = new Recent(queue.number(), found);
        return found;
    }

    /// Finds the range of entries that contains `queueOffset` by binary search. Tries the file `likely` first.
    private QueueExtent search(ConsumeQueue queue, long queueOffset, int oldest, int newest, int likely)
            throws DamagedRunException {
        int low = oldest;
        int high = newest;
        for (int tried = likely; low <= high; tried = (low + high + 1) >>> 1) {
            var extent = extent(queue, files.runs().get(tried));
            if (extent.has(queueOffset)) return extent;
            if (queueOffset < extent.firstOffset()) high = tried - 1;
            else low = tried + 1;
        }
        throw files.runs().get(oldest).damagedTable("no run has offset " + queueOffset + " of " + queue.key());
    }
}
