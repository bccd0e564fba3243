// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import java.io.IOException;
import java.lang.foreign.MemorySegment;

/// Merges several consecutive runs of the timer index into one, keeping only what is still needed. A completion mark is
/// dropped if no older run can hold its timer.
final class MergedTimers implements RunFile.Content {
    private static final Tunable PIECE_ENTRIES = new Tunable("MergedTimers.PIECE_ENTRIES", 1024, 1);

    private final TimerMerge merge;
    private final boolean hasOlder;
    private final TimerRun.Summary newest;
    private final int pieceEntries;
    /// The entries that were read and not written yet.
    private final MemorySegment piece;

    private int filledBytes;
    private int lookedCount;
    private boolean isOver;
    private long count;

    MergedTimers(TimerMerge merge, boolean hasOlder, TimerRun.Summary newest, Tuning tuning) {
        pieceEntries = tuning.get(PIECE_ENTRIES);
        piece = MemorySegment.ofArray(new byte[pieceEntries * TimerRun.BYTES]);
        this.merge = merge;
        this.hasOlder = hasOlder;
        this.newest = newest;
    }

    @Override
    public int tableBytes() {
        return TimerRun.TABLE_BYTES;
    }

    @Override
    public void read(RunWriter out) throws IOException {
        for (; lookedCount < pieceEntries && !isOver; lookedCount++) {
            isOver = !merge.next();
            boolean isKept = !isOver && merge.isUncancelled() && (hasOlder || !merge.isMark());
            if (!isKept) continue;
            TimerRun.write(piece.asSlice(filledBytes), merge.key(), merge.isMark());
            filledBytes += TimerRun.BYTES;
            count++;
        }
    }

    @Override
    public boolean write(RunWriter out) throws IOException {
        out.next(filledBytes).copyFrom(piece.asSlice(0, filledBytes));
        filledBytes = 0;
        lookedCount = 0;
        return !isOver;
    }

    @Override
    public MemorySegment table() {
        return TimerRun.table(count, newest);
    }
}
