// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Disk;
import java.io.IOException;

/// Resets a log to be empty at a given point. The intent is stored before the first change, so that after a crash the
/// next process finishes the reset.
final class LogReset {
    private final Disk disk;
    private final LogHistory history;
    private final DurableMark mark;
    private final RecoveryNotes notes;

    LogReset(Disk disk, LogHistory history, DurableMark mark, RecoveryNotes notes) {
        this.disk = disk;
        this.history = history;
        this.mark = mark;
        this.notes = notes;
    }

    /// Durably records the intent to reset the log to `point`, which invalidates the old log.
    void begin(LogPoint point) throws IOException {
        notes.resetBegun(point);
    }

    /// Completes a pending reset. Returns true if there was one.
    boolean finish() throws IOException {
        var point = notes.reset();
        if (point.isEmpty()) return false;
        for (long start : SegmentFiles.starts(disk).reversed()) disk.delete(Segment.name(start));
        disk.fsyncNames();
        history.resetTo(point.get());
        history.save();
        mark.setDurably(point.get());
        notes.clearSuspect();
        notes.resetDone();
        return true;
    }
}
