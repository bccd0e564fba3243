// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Disk;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import java.io.IOException;
import java.util.OptionalLong;

/// Resets a log to be empty at a given point. The intent is stored before the first change, so that after a crash the
/// next process repeats the reset.
///
/// The old segments are deleted in the background. Recovery would take those at or above the new start for a part of
/// the new log, so the reset is pending, and the log must stay empty, until their names are gone.
///
/// Owned by the log's lane.
final class LogReset {
    /// The maximum number of segment files that a reset renames in one task.
    private static final Tunable MAX_RENAMES = new Tunable("LogReset.MAX_RENAMES", 8, 1);

    private final Disk disk;
    private final LogHistory history;
    private final DurableMark mark;
    private final RecoveryNotes notes;
    private final SegmentDeletions deletions;
    private final int maxRenames;
    /// The position of the new log's first segment, while the reset is pending.
    private OptionalLong pendingFrom = OptionalLong.empty();

    LogReset(
            Disk disk,
            LogHistory history,
            DurableMark mark,
            RecoveryNotes notes,
            SegmentDeletions deletions,
            Tuning tuning) {
        this.disk = disk;
        this.history = history;
        this.mark = mark;
        this.notes = notes;
        this.deletions = deletions;
        maxRenames = tuning.get(MAX_RENAMES);
        deletions.onDone(this::finish);
    }

    /// Repeats a reset that the previous process did not finish. Returns true if there was one. Blocks.
    boolean recover() throws IOException {
        var point = notes.reset();
        if (point.isEmpty()) return false;
        notes.fsync();
        deletions.deleteNow(SegmentFiles.starts(disk));
        // The previous process may have deleted the last file without an fsync.
        disk.fsyncNames();
        storeStart(point.get());
        notes.resetDone();
        return true;
    }

    /// Durably empties the log, so that it starts at `point`.
    void begin(LogPoint point, Segments segments) throws IOException {
        notes.resetBegun(point);
        segments.deleteBelow(Long.MAX_VALUE);
        // On a full disk, the new history needs the space of old segments.
        while (deletions.hasWaiting() && !history.fitsOn(disk)) deletions.deleteOldestNow();
        storeStart(point);
        pendingFrom = OptionalLong.of(segments.startOf(point.position()));
        if (deletions.countNamesFrom(pendingFrom.getAsLong()) <= maxRenames) finish();
    }

    private void storeStart(LogPoint point) throws IOException {
        history.resetTo(point);
        history.save();
        mark.setDurably(point);
        notes.clearSuspect();
    }

    boolean isPending() {
        return pendingFrom.isPresent();
    }

    /// Completes a pending reset at once, so that the log can be written.
    void finish() throws IOException {
        if (!isPending()) return;
        deletions.freeNamesFrom(pendingFrom.getAsLong());
        notes.resetDone();
        pendingFrom = OptionalLong.empty();
    }
}
