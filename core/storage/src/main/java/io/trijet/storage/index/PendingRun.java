// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.Tunable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The next run of an index while it is being written: a few pieces each time the index advances, so that no request
/// waits for a whole run.
///
/// Its entries stay in memory until the run is complete, so abandoning it loses only the work done. Owned by the
/// shard's lane.
final class PendingRun {
    /// The number of entries that are processed for the index file whenever one new entry arrives. Writing must
    /// outpace arrivals, so that the file is complete before the next one is due.
    private static final int PACE = 8;

    /// The number of entries that one task processes for the index file. The rest of what is due becomes overdue.
    private static final Tunable TASK_ENTRIES = new Tunable("PendingRun.TASK_ENTRIES", 1 << 15, 16);

    /// More steps than any index file takes, with room to add to them.
    private static final int ALL_STEPS = Integer.MAX_VALUE / 2;

    private final RunIndex index;
    private @Nullable RunDraft draft;
    private int entries;
    private int gathered;
    private int dueSteps;

    PendingRun(RunIndex index) {
        this.index = index;
    }

    boolean isBegun() {
        return draft != null;
    }

    /// Returns the number of entries in the index file being written, which are the oldest of those in memory.
    int entries() {
        return entries;
    }

    /// Begins the index file that covers the log up to `to`. `content` has `count` entries.
    void begin(long to, int count, RunFile.Content content) throws IOException {
        assert draft == null : "run up to " + to + " started while one of " + entries + " entries is being written";
        draft = index.files.begin(to, content);
        entries = count;
        gathered = count;
        dueSteps = 0;
    }

    /// Writes the next part of the index file, and returns true if the file is now complete. `count` is the number
    /// of entries in memory: the more it has grown since the last call, the more is written.
    boolean advance(int count) throws IOException {
        if (draft == null) return false;
        dueSteps += Math.max(0, 1 + PACE * (count - gathered) / index.config.stepEntries());
        gathered = count;
        return writeDue();
    }

    /// Returns true if more entries have arrived than the writing has made up for.
    boolean isOverdue() {
        return draft != null && dueSteps > 0;
    }

    /// Makes the whole rest of the index file due.
    void makeAllDue() {
        dueSteps = ALL_STEPS;
    }

    /// Writes one task's share of what is due, and returns true if the file is now complete. An index that exceeds
    /// its memory limit on an overdrawn node cannot wait, and writes all that is due.
    boolean writeDue() throws IOException {
        var begun = draft;
        if (begun == null) return false;
        int taskSteps = Math.ceilDiv(index.tuning.get(TASK_ENTRIES), index.config.stepEntries());
        boolean isUrgent = index.memory.isNodeOverdrawn() && index.exceedsMemory();
        int steps = isUrgent ? dueSteps : Math.min(dueSteps, taskSteps);
        dueSteps -= steps;
        boolean isWritten = write(begun, steps);
        if (isWritten) finish();
        return isWritten;
    }

    /// Completes the index file in progress, or aborts it if the disk is too full. Called before the in-memory
    /// entries that it is written from are modified.
    void finishOrAbort() throws IOException {
        if (draft != null && write(draft, Integer.MAX_VALUE)) finish();
    }

    /// Writes up to `steps` chunks, and returns true once all are written. Aborts the index file if the disk is too
    /// full, because the log needs the remaining space.
    private boolean write(RunDraft begun, int steps) throws IOException {
        boolean hasMore = true;
        try {
            for (int i = 0; i < steps && hasMore; i++) hasMore = begun.writePiece();
        } catch (IOException e) {
            if (index.files.hasRoom(0)) throw e;
        }
        if (index.files.hasRoom(0)) return !hasMore;
        abort();
        return false;
    }

    /// Writes the rest of the index file at once and adds it to the index.
    void finish() throws IOException {
        var begun = draft;
        if (begun == null) return;
        draft = null;
        index.written(index.files.add(begun));
    }

    /// Aborts and deletes the unfinished index file, for example because its range of the log is truncated.
    void abort() throws IOException {
        var begun = draft;
        draft = null;
        if (begun == null) return;
        index.aborted();
        begun.abort();
    }

    /// Closes the unfinished file, which the next startup deletes.
    void close() throws IOException {
        if (draft != null) draft.close();
        draft = null;
    }
}
