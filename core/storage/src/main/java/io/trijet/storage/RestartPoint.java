// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import java.io.IOException;

/// Stores where the next start resumes: the log's history, and the durable mark.
///
/// On a full disk the mark carries the terms that the history cannot store. If there are too many, the mark does not
/// advance; damage above it is then treated as a torn tail. Owned by the log's lane.
final class RestartPoint {
    /// With less free space than this the history is not stored: a failed write would end the node.
    private static final long ROOM_FOR_HISTORY_BYTES = 1 << 16;

    private final StorageContext context;
    private final LogHistory history;
    private final DurableMark mark;

    RestartPoint(StorageContext context, LogHistory history, DurableMark mark) {
        this.context = context;
        this.history = history;
        this.mark = mark;
    }

    boolean hasRoomForHistory() throws IOException {
        return context.disk().usableBytes() >= ROOM_FOR_HISTORY_BYTES;
    }

    private boolean hasRoomForMark() throws IOException {
        return context.disk().writesInPlace() || hasRoomForHistory();
    }

    /// Everything before `persisted` is durable.
    void moveTo(LogPoint persisted) throws IOException {
        if (history.isChanged() && hasRoomForHistory()) history.save();
        if (mark.canMove() && hasRoomForMark()) mark.moveTo(persisted);
    }

    /// The same when the log is closed: durable on return.
    void endAt(LogPoint persisted) throws IOException {
        if (history.isChanged() && hasRoomForHistory()) history.save();
        if (mark.canMove() && hasRoomForMark()) mark.setDurably(persisted);
    }

    /// The log is about to begin at `first`, in the segment at `firstSegment`. After a power cut the start must
    /// not lie above the mark.
    void beginAt(LogPoint first, long firstSegment, LogPoint persisted) throws IOException {
        history.save();
        mark.setDurably(persisted);
        history.beginAt(first, firstSegment);
        history.save();
    }
}
