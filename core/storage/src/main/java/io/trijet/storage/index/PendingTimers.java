// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Iterator;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// Writes the timer index entries that are in memory as a new run: timers, and completion marks for timers in older
/// runs.
final class PendingTimers implements RunFile.Content {
    private final SortedSet<TimerKey> timers;
    private final SortedSet<TimerKey> marks;
    private final TimerRun.Summary summary;
    private boolean isWritten;

    PendingTimers(SortedSet<TimerKey> timers, SortedSet<TimerKey> marks, TimerRun.Summary summary) {
        this.timers = timers;
        this.marks = marks;
        this.summary = summary;
    }

    @Override
    public int tableBytes() {
        return TimerRun.TABLE_BYTES;
    }

    @Override
    public boolean write(RunWriter out) throws IOException {
        if (isWritten) return false;
        isWritten = true;
        var marksLeft = marks.iterator();
        var mark = nextOf(marksLeft);
        for (var timer : timers) {
            while (mark != null && mark.compareTo(timer) < 0) {
                TimerRun.write(out.next(TimerRun.BYTES), mark, true);
                mark = nextOf(marksLeft);
            }
            TimerRun.write(out.next(TimerRun.BYTES), timer, false);
        }
        for (; mark != null; mark = nextOf(marksLeft)) TimerRun.write(out.next(TimerRun.BYTES), mark, true);
        return false;
    }

    private static @Nullable TimerKey nextOf(Iterator<TimerKey> keys) {
        return keys.hasNext() ? keys.next() : null;
    }

    @Override
    public MemorySegment table() {
        return TimerRun.table((long) timers.size() + marks.size(), summary);
    }
}
