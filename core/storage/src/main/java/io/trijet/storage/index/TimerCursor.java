// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Visits the pending timers of an index in their order, whether they are taken or not.
///
/// The index may change between two steps: a timer is visited, once, if it is pending when the cursor passes its key.
public final class TimerCursor {
    private final TimerIndex index;
    private List<TimerRun> runs = List.of();
    private @Nullable TimerMerge merge;
    /// The key that was last read from the index files; `TimerKey.LAST` once they are exhausted.
    private TimerKey inFiles = TimerKey.FIRST;

    private TimerKey passed = TimerKey.FIRST;

    public TimerCursor(TimerIndex index) {
        this.index = index;
    }

    public boolean isOver() {
        return passed.equals(TimerKey.LAST);
    }

    public boolean hasPassed(TimerKey key) {
        return key.compareTo(passed) <= 0;
    }

    /// Advances by one index entry, and returns it if it is a pending timer. Must not be called once `isOver` is
    /// true. After a cold read, the cursor has not moved.
    public Optional<TimerKey> next() throws IOException {
        assert !isOver() : "advanced past " + passed;
        try {
            var files = files();
            while (hasPassed(inFiles)) inFiles = files.next() ? files.key() : TimerKey.LAST;
            var inMemory = index.inMemoryAfter(passed);
            boolean isInMemory = inMemory.compareTo(inFiles) <= 0;
            passed = isInMemory ? inMemory : inFiles;
            return !isOver() && (isInMemory || index.isWaiting(files)) ? Optional.of(passed) : Optional.empty();
        } catch (DamagedRunException e) {
            throw index.abortRead(e);
        }
    }

    /// Returns the reader of the index files, recreating it if files were written, merged or deleted since the last
    /// step.
    private TimerMerge files() {
        if (merge != null && runs.equals(index.runs())) return merge;
        runs = index.runs();
        inFiles = TimerKey.FIRST;
        merge = new TimerMerge(runs, passed, index.tuning);
        return merge;
    }
}
