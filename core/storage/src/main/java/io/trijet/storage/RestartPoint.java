// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.DiskPurpose;
import java.io.IOException;
import java.util.function.Consumer;

/// Stores the state from which recovery starts: the log's history, and the durable mark.
///
/// On a full disk the mark carries the terms that the history cannot store. If there are too many, the mark does not
/// advance; recovery then truncates the log at any damage above it. Owned by the log's lane.
final class RestartPoint {
    private final StorageContext context;
    private final LogHistory history;
    private final DurableMark mark;
    private final SealTimesWriter sealTimes;

    RestartPoint(StorageContext context, LogHistory history, DurableMark mark, Consumer<IOException> failed) {
        this.context = context;
        this.history = history;
        this.mark = mark;
        sealTimes = new SealTimesWriter(context, history, failed);
    }

    boolean hasRoomForHistory() throws IOException {
        return history.fitsOn(context.disk());
    }

    private boolean hasRoomForMark() throws IOException {
        return context.disk().hasRoom(DiskPurpose.OVERWRITE, 0);
    }

    /// Saves the log's history file and advances the stored fsync position to `persisted`, as far as disk space
    /// allows.
    void moveTo(LogPoint persisted) throws IOException {
        if (history.isChanged() && hasRoomForHistory()) history.save();
        if (!history.isChanged() && sealTimes.isDue() && hasRoomForHistory()) sealTimes.start();
        if (mark.canMove() && hasRoomForMark()) mark.moveTo(persisted);
    }

    /// Saves the log's history file and fsync position when the log is closed. Unlike `moveTo`, waits until the
    /// saved position is durable.
    void endAt(LogPoint persisted) throws IOException {
        if (hasRoomForHistory()) history.save();
        if (mark.canMove() && hasRoomForMark()) mark.setDurably(persisted);
    }

    /// Saves `first` as the log's new start; `firstSegment` is the position of its segment. The fsynced position is
    /// saved first if necessary, so that recovery after a power failure never finds it below the start.
    void beginAt(LogPoint first, long firstSegment, LogPoint persisted) throws IOException {
        assert first.position() <= persisted.position()
                : "new start " + first + " above the persisted end " + persisted;
        if (!mark.covers(first.position())) {
            history.save();
            mark.setDurably(persisted);
        }
        history.beginAt(first, firstSegment);
        history.save();
    }

    void close() throws IOException {
        sealTimes.close();
        mark.close();
    }
}
