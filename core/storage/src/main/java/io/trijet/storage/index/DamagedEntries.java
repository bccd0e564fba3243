// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.Tunable;
import io.trijet.storage.StartupProgress;
import io.trijet.storage.StorageContext;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The entries of one consume queue file that fail their checksums, and the parts of the log that hold their messages.
///
/// A queue's entries are in log order, so the intact neighbours of a damaged entry bound its position. Owned by
/// `EntryRepair`.
final class DamagedEntries {
    /// The number of damaged entries, 1.5 MiB, beyond which a file is not repaired.
    static final Tunable MAX_COUNT = new Tunable("DamagedEntries.MAX_COUNT", 1 << 16, 1);

    private static final Tunable PIECE_ENTRIES = new Tunable("DamagedEntries.PIECE_ENTRIES", 1 << 14, 1);

    /// A damaged entry at `index` in the file. Its record begins in `[firstRecord, lastRecord]`.
    record Slot(QueueKey queue, long queueOffset, long index, long firstRecord, long lastRecord) {
        boolean mayBeAt(long record) {
            return firstRecord <= record && record <= lastRecord;
        }
    }

    private final RunFile run;
    private final int maxCount;
    private final int pieceEntries;
    private final MemorySegment piece;
    private final StartupProgress progress;
    private final List<Slot> slots = new ArrayList<>();

    /// The queues that are not checked completely; null until the table is read.
    private @Nullable ArrayDeque<QueueTable.Line> lines;

    /// The index of the next entry to check.
    private long next;

    /// The record of the last intact entry of the current queue, and the number of its entries up to that.
    private long previousRecord;

    private int afterPrevious;

    DamagedEntries(StorageContext context, RunFile run) {
        this.run = run;
        previousRecord = run.from();
        maxCount = context.tuned(MAX_COUNT);
        pieceEntries = context.tuned(PIECE_ENTRIES);
        piece = MemorySegment.ofArray(new byte[pieceEntries * EntryLayout.BYTES]);
        progress = new StartupProgress(context.clock(), "checking index file " + run.name(), run.dataBytes(), "bytes");
    }

    /// Checks the next piece of the file, and returns false after the last. A cold read changes nothing.
    boolean checkMore() throws IOException {
        if (lines == null) lines = new ArrayDeque<>(QueueTable.read(run.table()));
        readFrom(next);
        long first = next;
        for (; !lines.isEmpty(); lines.remove()) if (!check(lines.element(), first)) return true;
        slots.sort(Comparator.comparingLong(Slot::firstRecord));
        return false;
    }

    /// Returns the damaged entries of the checked file, in the order of their first possible records.
    List<Slot> slots() {
        return slots;
    }

    /// Checks the queue's entries in the piece that begins at the index `first`. Returns false if it has more.
    private boolean check(QueueTable.Line line, long first) throws IOException {
        for (; line.count() > 0 && next < line.firstEntry() + line.count(); next++) {
            if (next - first == pieceEntries) return false;
            int i = (int) (next - line.firstEntry());
            if (!EntryLayout.isSound(piece, next - first, line.firstOffset() + i)) continue;
            long record = EntryLayout.read(piece, next - first).record();
            add(line, afterPrevious, i, previousRecord, record);
            previousRecord = record;
            afterPrevious = i + 1;
        }
        add(line, afterPrevious, line.count(), previousRecord, run.to() - 1);
        previousRecord = run.from();
        afterPrevious = 0;
        return true;
    }

    private void readFrom(long index) throws IOException {
        long offset = index * EntryLayout.BYTES;
        long bytes = Math.min(piece.byteSize(), run.dataBytes() - offset);
        run.read(offset, piece.asSlice(0, bytes));
        progress.advance(bytes);
    }

    private void add(QueueTable.Line line, int first, int end, long firstRecord, long lastRecord) throws IOException {
        if (slots.size() + end - first > maxCount)
            throw new IOException("more than " + maxCount + " entries are damaged");
        for (int i = first; i < end; i++)
            slots.add(new Slot(line.key(), line.firstOffset() + i, line.firstEntry() + i, firstRecord, lastRecord));
    }
}
