// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.NestedReads;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Scans all timers of an index, in steps, and finds those whose messages lie below a position of the log.
///
/// The index may change between two steps. Timers added during the scan lie above that position.
public final class TimerScan {
    private final TimerIndex index;
    private final long limit;
    private List<TimerRun> runs = List.of();
    private @Nullable TimerMerge merge;
    private TimerKey passed = TimerKey.FIRST;
    private boolean hasScannedMemory;
    private boolean isOver;

    TimerScan(TimerIndex index, long limit) {
        this.index = index;
        this.limit = limit;
    }

    public boolean isOver() {
        return isOver;
    }

    /// Examines the next `maxEntries` index entries, and returns the pending, unclaimed timers whose messages lie
    /// below the log position `limit`. The first call also examines all in-memory timers. A cold read ends the step
    /// early, or aborts it if nothing was found.
    public List<TimerKey> next(int maxEntries) throws IOException {
        return NestedReads.untilCold(found -> scan(maxEntries, found));
    }

    private void scan(int maxEntries, List<TimerKey> found) throws IOException {
        if (!hasScannedMemory) found.addAll(index.inMemoryBelow(limit));
        hasScannedMemory = true;
        try {
            var reader = reader();
            for (int looked = 0; looked < maxEntries; looked++) {
                if (!reader.next()) {
                    isOver = true;
                    break;
                }
                passed = reader.key();
                if (passed.position() < limit && index.isWaiting(reader)) found.add(passed);
            }
        } catch (DamagedRunException e) {
            throw index.abortRead(e);
        }
    }

    /// Claims a timer that `next` returned. Returns false if the timer has since been completed or claimed.
    public boolean take(TimerKey found) throws IOException {
        return runs.equals(index.runs()) ? index.take(found, true) : index.take(found);
    }

    /// Returns the merging reader of the index runs (sorted index files), recreating it if they have changed since
    /// the last call.
    private TimerMerge reader() {
        var known = merge;
        if (known != null && runs.equals(index.runs())) return known;
        runs = index.runs();
        var begun = new TimerMerge(runs, passed, index.tuning);
        merge = begun;
        return begun;
    }
}
