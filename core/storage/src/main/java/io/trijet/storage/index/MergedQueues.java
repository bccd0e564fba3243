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
    private final TableWriter table;
    private final int pieceEntries;
    private final MemorySegment buffer;
    /// The queues that remain to be copied from the current page of the queue table. When it is empty, the next
    /// page is read from the newest input file.
    private final ArrayDeque<QueueTable.Line> left = new ArrayDeque<>();

    private @Nullable TablePages newest;
    private int nextPage;
    private long entries;
    private @Nullable Copy copy;

    MergedQueues(KnownQueues queues, QueueRuns runs, List<RunFile> old, long limit, Tuning tuning) {
        pieceEntries = tuning.get(PIECE_ENTRIES);
        buffer = MemorySegment.ofArray(new byte[pieceEntries * EntryLayout.BYTES]);
        this.queues = queues;
        this.runs = runs;
        this.old = old;
        this.limit = limit;
        table = new TableWriter(tuning);
    }

    @Override
    public int tableBytes() {
        return old.getLast().tableBytes();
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
    public void read(RunWriter out) throws IOException {
        if (newest == null) newest = runs.table(old.getLast());
        if (copy == null) {
            if (left.isEmpty() && nextPage == newest.count()) return;
            if (left.isEmpty()) {
                left.addAll(QueueTable.read(newest.read(old.getLast(), nextPage)));
                nextPage++;
            }
            copy = new Copy(left.remove());
        }
        copy.read();
    }

    @Override
    public boolean write(RunWriter out) throws IOException {
        if (copy == null) return false;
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
        private final long endOffset;
        private final @Nullable ConsumeQueue queue;
        private final ArrayDeque<QueueExtent> extents = new ArrayDeque<>();
        private final CRC32C sum = new CRC32C();
        private final CRC32C extentSum = new CRC32C();

        /// True if an entry of the current extent has no checksum of its own. Otherwise the extent's checksum
        /// is ignored, as it is by readers, because `EntryRepair` does not update it.
        private boolean needsExtentSum;
        /// The number of input files in whose tables the queue has been looked up.
        private int locatedCount;

        private long firstOffset;
        private long next;
        /// The offset at which the copy of the current extent ends.
        private long stop;

        /// Prepares to copy a queue, given its row in the queue table of the newest input file.
        Copy(QueueTable.Line newestLine) {
            key = newestLine.key();
            queue = queues.get(key);
            endOffset = newestLine.firstOffset() + newestLine.count();
        }

        /// Finds the queue's extents in the input files.
        private void locate() throws DamagedRunException {
            for (; locatedCount < old.size(); locatedCount++) {
                var run = old.get(locatedCount);
                if (queue != null && queue.spans(run)) extents.add(runs.extent(queue, run));
            }
            // The queue may have lost older entries during a cold read. The remaining extents must be consecutive.
            if (queue != null) extents.removeIf(extent -> !queue.spans(extent.run()));
            // A queue that was dropped meanwhile, or has no messages, is listed with only its end offset.
            firstOffset = extents.isEmpty() ? endOffset : extents.getFirst().firstOffset();
            next = firstOffset;
        }

        QueueTable.Line line() {
            return new QueueTable.Line(key, firstOffset, entries, (int) (next - firstOffset), (int) sum.getValue());
        }

        /// Reads the next batch of entries into the buffer.
        void read() throws DamagedRunException {
            if (locatedCount < old.size()) locate();
            var extent = extents.peek();
            if (extent == null) return;
            stop = extent.firstAtOrAbove(limit);
            if (next < stop) extent.read(next, buffer.asSlice(0, (long) batchCount() * EntryLayout.BYTES));
        }

        private int batchCount() {
            return (int) Math.min(stop - next, pieceEntries);
        }

        /// Writes that batch. Returns false once all entries are copied.
        boolean write(RunWriter out) throws IOException {
            var extent = extents.peek();
            if (extent == null) return false;
            if (next < stop) copy(extent, out);
            if (next < stop) return true;
            if (stop < extent.end()) extents.clear();
            else if (needsExtentSum) extent.checkSum((int) extentSum.getValue());
            needsExtentSum = false;
            extentSum.reset();
            extents.poll();
            return !extents.isEmpty();
        }

        private void copy(QueueExtent extent, RunWriter out) throws IOException {
            int count = batchCount();
            var copied = out.next(count * EntryLayout.BYTES);
            copied.copyFrom(buffer.asSlice(0, copied.byteSize()));
            extentSum.update(copied.asByteBuffer());
            for (int i = 0; i < count; i++) {
                needsExtentSum |= !EntryLayout.isSealed(copied, i);
                extent.seal(copied, i, next + i);
            }
            sum.update(copied.asByteBuffer());
            next += count;
        }
    }
}
