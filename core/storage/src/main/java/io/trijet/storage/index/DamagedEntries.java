// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.Tunable;
import io.trijet.storage.StartupProgress;
import io.trijet.storage.StorageContext;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The entries of one consume queue file that fail their checksums, and the parts of the log that hold their messages.
///
/// A queue's entries are in log order, so the intact neighbours of a damaged entry bound its position. Owned by
/// `QueueRunRepair`.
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

    DamagedEntries(StorageContext context, RunFile run) {
        this.run = run;
        maxCount = context.tuned(MAX_COUNT);
        pieceEntries = context.tuned(PIECE_ENTRIES);
        piece = MemorySegment.ofArray(new byte[pieceEntries * EntryLayout.BYTES]);
        progress = new StartupProgress(context.clock(), "checking index file " + run.name(), run.dataBytes(), "bytes");
    }

    /// Reads the whole file, and returns its damaged entries in the order of their first possible records.
    List<Slot> find() throws IOException {
        for (var line : QueueTable.read(run.table())) check(line);
        slots.sort(Comparator.comparingLong(Slot::firstRecord));
        return slots;
    }

    private void check(QueueTable.Line line) throws IOException {
        long previousRecord = run.from();
        int afterPrevious = 0;
        for (int i = 0; i < line.count(); i++) {
            long index = line.firstEntry() + i;
            long at = index % pieceEntries;
            if (at == 0) readFrom(index);
            if (!EntryLayout.isSound(piece, at, line.firstOffset() + i)) continue;
            long record = EntryLayout.read(piece, at).record();
            add(line, afterPrevious, i, previousRecord, record);
            previousRecord = record;
            afterPrevious = i + 1;
        }
        add(line, afterPrevious, line.count(), previousRecord, run.to() - 1);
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
