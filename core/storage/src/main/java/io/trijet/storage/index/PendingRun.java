// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The next run of an index while it is being written: a few pieces each time the index advances, so that no request
/// waits for a whole run.
///
/// Its entries stay in memory until the run is complete, so abandoning it loses only the work done. Owned by the
/// shard's lane.
final class PendingRun {
    /// Entries that are looked at for each new one: so the run is whole before there are enough for the next.
    private static final int PACE = 8;

    private final RunIndex index;
    private @Nullable RunDraft draft;
    private int entries;
    private int gathered;

    PendingRun(RunIndex index) {
        this.index = index;
    }

    boolean isBegun() {
        return draft != null;
    }

    /// Number of entries that the run has, the first of those in memory.
    int entries() {
        return entries;
    }

    /// Begins the run that covers the log up to `to`. `content` has `count` entries.
    void begin(long to, int count, RunFile.Content content) throws IOException {
        draft = index.files.begin(to, content);
        entries = count;
        gathered = count;
    }

    /// Writes on, now that `count` entries are in memory. True if the run has become whole.
    boolean advance(int count) throws IOException {
        var begun = draft;
        if (begun == null) return false;
        int steps = 1 + PACE * (count - gathered) / index.config.stepEntries();
        gathered = count;
        boolean isWritten = write(begun, steps);
        if (isWritten) finish();
        return isWritten;
    }

    /// Ends it, whole or given up: its entries are about to change.
    void settle() throws IOException {
        if (draft != null && write(draft, Integer.MAX_VALUE)) finish();
    }

    /// True once all pieces are written. Gives the run up if the disk is too full: the log needs the remaining space.
    private boolean write(RunDraft begun, int steps) throws IOException {
        boolean hasMore = true;
        try {
            for (int i = 0; i < steps && hasMore; i++) hasMore = begun.writePiece();
        } catch (IOException e) {
            if (index.files.hasRoom(0)) throw e;
        }
        if (index.files.hasRoom(0)) return !hasMore;
        giveUp();
        return false;
    }

    /// Writes the rest at once.
    void finish() throws IOException {
        var begun = draft;
        if (begun == null) return;
        draft = null;
        index.written(index.files.add(begun));
    }

    /// What it covers is being changed.
    void giveUp() throws IOException {
        var begun = draft;
        draft = null;
        if (begun != null) begun.giveUp();
    }

    /// The files are being closed: the next start deletes what is unfinished.
    void close() throws IOException {
        if (draft != null) draft.close();
        draft = null;
    }
}
