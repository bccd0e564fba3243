// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Merges several consecutive runs of the consume queues into one: queue by queue, with each queue's entries
/// contiguous. The table is that of the newest run, which lists every queue of the others.
///
/// Entries of records at or above `limit` are left out.
final class MergedQueues implements RunFile.Content {
    private static final Tunable PIECE_ENTRIES =
            new Tunable("MergedQueues.PIECE_ENTRIES", RunWriter.PIECE_BYTES / EntryLayout.BYTES, 1);

    private final KnownQueues queues;
    private final QueueRuns runs;
    private final List<RunFile> old;
    private final long limit;
    private final TablePages newest;
    private final TableWriter table;
    private final int pieceEntries;
    /// The queues that remain to be copied from the current page of the queue table. When it is empty, the next
    /// page is read from the newest input file.
    private final ArrayDeque<QueueTable.Line> left = new ArrayDeque<>();

    private int nextPage;
    private long entries;
    private @Nullable Copy copy;

    MergedQueues(KnownQueues queues, QueueRuns runs, List<RunFile> old, long limit, Tuning tuning) {
        pieceEntries = tuning.get(PIECE_ENTRIES);
        this.queues = queues;
        this.runs = runs;
        this.old = old;
        this.limit = limit;
        newest = runs.table(old.getLast());
        table = new TableWriter(tuning);
    }

    @Override
    public int tableBytes() {
        return newest.tableBytes();
    }

    @Override
    public MemorySegment table() {
        return table.endPage();
    }

    /// Returns the page index of the merged file's queue table, which is complete once the file is written.
    TablePages pages() {
        return table.pages();
    }

    @Override
    public boolean write(RunWriter out) throws IOException {
        if (copy == null) {
            if (left.isEmpty() && nextPage == newest.count()) return false;
            if (left.isEmpty()) left.addAll(QueueTable.read(newest.read(old.getLast(), nextPage++)));
            copy = new Copy(left.remove());
        }
        if (!copy.write(out)) {
            var line = copy.line();
            table.add(line, queues.get(line.key()), out);
            entries += line.count();
            copy = null;
        }
        return true;
    }

    /// Copies the entries of one queue.
    private final class Copy {
        private final QueueKey key;
        private final long firstOffset;
        private final ArrayDeque<QueueExtent> extents = new ArrayDeque<>();
        private final CRC32C sum = new CRC32C();
        private final CRC32C extentSum = new CRC32C();
        private long next;

        /// Prepares to copy a queue, given its row in the queue table of the newest input file.
        Copy(QueueTable.Line newestLine) throws DamagedRunException {
            key = newestLine.key();
            var queue = queues.get(key);
            for (var run : old) if (queue != null && queue.spans(run)) extents.add(runs.extent(queue, run));
            // A queue that was dropped meanwhile, or has no messages, is listed with only its end offset.
            firstOffset = extents.isEmpty()
                    ? newestLine.firstOffset() + newestLine.count()
                    : extents.getFirst().firstOffset();
            next = firstOffset;
        }

        QueueTable.Line line() {
            return new QueueTable.Line(key, firstOffset, entries, (int) (next - firstOffset), (int) sum.getValue());
        }

        /// Copies the next batch of entries. Returns false once all are copied.
        boolean write(RunWriter out) throws IOException {
            var extent = extents.peek();
            if (extent == null) return false;
            long stop = extent.firstAtOrAbove(limit);
            if (next < stop) copy(extent, Math.min(stop, next + pieceEntries), out);
            if (next < stop) return true;
            if (stop == extent.end()) extent.checkSum((int) extentSum.getValue());
            else extents.clear();
            extentSum.reset();
            extents.poll();
            return !extents.isEmpty();
        }

        private void copy(QueueExtent extent, long end, RunWriter out) throws IOException {
            int count = (int) (end - next);
            var copied = out.next(count * EntryLayout.BYTES);
            extent.read(next, copied);
            extentSum.update(copied.asByteBuffer());
            for (int i = 0; i < count; i++) extent.seal(copied, i, next + i);
            sum.update(copied.asByteBuffer());
            next = end;
        }
    }
}
