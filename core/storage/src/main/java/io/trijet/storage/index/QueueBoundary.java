// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import org.jspecify.annotations.Nullable;

/// The offset at which a log position divides a queue's entries in one index file.
///
/// Index files are immutable, so a boundary can be found long before it is used, and is never stale. The search
/// continues where it stopped after a cold read. Owned by the shard's lane.
final class QueueBoundary {
    private static final long UNKNOWN = -1;

    private final ConsumeQueue queue;
    private final RunFile run;
    private final long position;
    private QueueExtent.@Nullable Search search;
    private long firstInRun = UNKNOWN;
    private long offset = UNKNOWN;

    QueueBoundary(ConsumeQueue queue, RunFile run, long position) {
        this.queue = queue;
        this.run = run;
        this.position = position;
    }

    /// Returns true if this is the finished search of that file for that position.
    boolean answers(RunFile otherRun, long otherPosition) {
        return offset != UNKNOWN && run.equals(otherRun) && position == otherPosition;
    }

    /// Looks the queue up in the file's table. Does nothing if the file was merged or deleted meanwhile, or the
    /// queue was dropped.
    void locate(QueueRuns runs) throws DamagedRunException {
        if (firstInRun != UNKNOWN || run.isClosed() || !queue.spans(run)) return;
        var extent = runs.extent(queue, run);
        firstInRun = extent.firstOffset();
        search = extent.new Search(position);
    }

    /// Searches the entries that `locate` has found.
    void search() throws DamagedRunException {
        if (search != null && !run.isClosed()) offset = search.result();
        search = null;
    }

    /// Reads the next block of an unfinished search.
    void probe() throws DamagedRunException {
        if (search != null) search.probe();
    }

    /// Returns the offset of the queue's first entry in the file.
    long firstInRun() {
        return firstInRun;
    }

    /// Returns the first offset whose record lies at or above the position.
    long offset() {
        assert offset != UNKNOWN : "no boundary of " + queue.key() + " at " + position;
        return offset;
    }
}
