// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Merges several consecutive runs of the consume queues into one: queue by queue, with each queue's entries
/// contiguous. The table is that of the newest run, which lists every queue of the others.
///
/// Entries of records at or above `limit` are left out.
final class MergedQueues implements RunFile.Content {
    private static final int PIECE_ENTRIES = RunWriter.PIECE_BYTES / EntryLayout.BYTES;

    private final Map<QueueKey, ConsumeQueue> queues;
    private final List<RunFile> runs;
    private final long limit;
    private final int tableBytes;
    private final Iterator<QueueTable.Line> left;
    private final ArrayList<QueueTable.Line> written;
    private long entries;
    private @Nullable Copy copy;

    MergedQueues(Map<QueueKey, ConsumeQueue> queues, List<RunFile> runs, long limit) throws IOException {
        this.queues = queues;
        this.runs = runs;
        this.limit = limit;
        var table = runs.getLast().table();
        this.tableBytes = (int) table.byteSize();
        var lines = QueueTable.read(table);
        this.left = lines.iterator();
        this.written = new ArrayList<>(lines.size());
    }

    @Override
    public int tableBytes() {
        return tableBytes;
    }

    @Override
    public MemorySegment table() {
        return QueueTable.write(written);
    }

    List<QueueTable.Line> lines() {
        return written;
    }

    @Override
    public boolean write(RunWriter out) throws IOException {
        if (copy == null) {
            if (!left.hasNext()) return false;
            copy = new Copy(left.next());
        }
        if (!copy.write(out)) {
            var line = copy.line();
            written.add(line);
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

        /// `youngest`: the queue's line in the youngest run.
        Copy(QueueTable.Line youngest) {
            key = youngest.key();
            var queue = queues.get(key);
            if (queue != null) extents.addAll(queue.extentsIn(runs));
            // If the queue was forgotten meanwhile or has no messages, its end.
            firstOffset = extents.isEmpty()
                    ? youngest.firstOffset() + youngest.count()
                    : extents.getFirst().firstOffset();
            next = firstOffset;
        }

        QueueTable.Line line() {
            return new QueueTable.Line(key, firstOffset, entries, (int) (next - firstOffset), (int) sum.getValue());
        }

        /// False once all are copied.
        boolean write(RunWriter out) throws IOException {
            var extent = extents.peek();
            if (extent == null) return false;
            long stop = extent.firstAtOrAbove(limit);
            if (next < stop) copy(extent, Math.min(stop, next + PIECE_ENTRIES), out);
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
