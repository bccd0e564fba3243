// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Finds the extents of queues in the runs. It reads their tables through a cache, so memory does not grow with the
/// number of queues multiplied by the number of runs. Owned by `ConsumeQueues`.
final class QueueRuns {
    private static final Tunable RECENT_EXTENTS = new Tunable("QueueRuns.RECENT_EXTENTS", 256, 1);

    private final RunFiles files;
    private final EntryCache cache;
    private final Map<RunFile, TablePages> tables = new HashMap<>();
    private final @Nullable Recent[] recent;
    private final int pageLines;
    private long tableHeapBytes;

    /// A cache entry: the range of index entries that was last read for a queue. `number` identifies the queue.
    private record Recent(int number, QueueExtent extent) {}

    QueueRuns(RunFiles files, EntryCache cache, Tuning tuning) {
        pageLines = tuning.get(TablePages.LINES);
        this.files = files;
        this.cache = cache;
        recent = new Recent[tuning.get(RECENT_EXTENTS)];
    }

    /// Fills the empty `queues` from the index files. Each file lists all queues known when it was written. So a
    /// queue that is missing from one file was deleted, and a queue of the same name in a later file is a new one.
    void load(KnownQueues queues) throws IOException {
        if (files.runs().isEmpty()) return;
        for (var page : pagesOf(files.runs().getLast()))
            for (var line : QueueTable.read(page)) queues.create(line.key(), line.firstOffset());
        var listed = new BitSet();
        for (var run : files.runs()) listed = load(run, queues, listed);
    }

    /// Loads one index file's table of queues, and returns the numbers of the queues that it lists.
    private BitSet load(RunFile run, KnownQueues queues, BitSet listedBefore) throws IOException {
        var listed = new BitSet();
        var pages = new TablePages();
        for (var page : pagesOf(run)) {
            var numbers = new IntSummaryStatistics();
            for (var line : QueueTable.read(page)) {
                var queue = queues.get(line.key());
                if (queue == null) continue;
                boolean continues = listedBefore.get(queue.number()) && line.firstOffset() == queue.maxOffset();
                if (!continues) queue.restartAt(line.firstOffset());
                queue.stored(run, line.count());
                listed.set(queue.number());
                numbers.accept(queue.number());
            }
            pages.add(page, numbers);
        }
        added(run, pages);
        return listed;
    }

    private List<MemorySegment> pagesOf(RunFile run) throws DamagedRunException {
        var pages = new ArrayList<MemorySegment>();
        for (var rest = run.table();
                rest.byteSize() > 0;
                rest = rest.asSlice(pages.getLast().byteSize())) pages.add(QueueTable.head(rest, pageLines));
        return pages;
    }

    void added(RunFile run, TablePages pages) {
        tables.put(run, pages);
        tableHeapBytes += pages.heapBytes();
    }

    /// Forgets the index files that were deleted or replaced.
    void dropClosed() {
        if (!tables.keySet().retainAll(new HashSet<>(files.runs()))) return;
        tableHeapBytes =
                tables.values().stream().mapToLong(TablePages::heapBytes).sum();
        Arrays.fill(recent, null);
        cache.clear();
    }

    long heapBytes() {
        return tableHeapBytes;
    }

    TablePages table(RunFile run) {
        return Objects.requireNonNull(tables.get(run));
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
        if (known != null
                && known.number == queue.number()
                && known.extent.has(queueOffset)
                && queue.spans(known.extent.run())) return known.extent;
        var found = search(queue, queueOffset, indexAt(from), indexAt(to - 1));
        recent[slot] = new Recent(queue.number(), found);
        return found;
    }

    /// Finds the range of entries that contains `queueOffset` by binary search. Tries the newest index file first,
    /// because most consumers are close to the end.
    private QueueExtent search(ConsumeQueue queue, long queueOffset, int oldest, int newest)
            throws DamagedRunException {
        int low = oldest;
        int high = newest;
        for (int tried = high; low <= high; tried = (low + high + 1) >>> 1) {
            var extent = extent(queue, files.runs().get(tried));
            if (extent.has(queueOffset)) return extent;
            if (queueOffset < extent.firstOffset()) high = tried - 1;
            else low = tried + 1;
        }
        throw files.runs().get(oldest).damagedTable("no run has offset " + queueOffset + " of " + queue.key());
    }
}
