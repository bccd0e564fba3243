// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.PriorityQueue;

/// Reads several runs of the timer index as one ordered sequence. A timer and the mark that it is done cancel each
/// other; what remains are timers, and marks for timers that are in none of these runs.
final class TimerMerge {
    static final Tunable WINDOW_ENTRIES = new Tunable("TimerMerge.WINDOW_ENTRIES", 409, 1);

    /// One run, read from a slot on.
    private static final class Cursor implements Comparable<Cursor> {
        private final TimerRun run;
        private final MemorySegment window;
        private long next;
        private int at;
        private int filled;
        private TimerKey key = TimerKey.FIRST;
        private boolean isMark;

        Cursor(TimerRun run, long slot, Tuning tuning) {
            this.run = run;
            this.next = slot;
            window = MemorySegment.ofArray(
                    new byte[(int) Math.min(tuning.get(WINDOW_ENTRIES), run.count() - slot) * TimerRun.BYTES]);
        }

        /// False at the end of the run.
        boolean advance() throws IOException {
            if (at == filled) {
                filled = (int) Math.min(window.byteSize(), (run.count() - next) * TimerRun.BYTES);
                if (filled == 0) return false;
                run.read(next, window.asSlice(0, filled));
                next += filled / TimerRun.BYTES;
                at = 0;
            }
            key = run.key(window, at);
            isMark = TimerRun.isMark(window, at);
            at += TimerRun.BYTES;
            return true;
        }

        @Override
        public int compareTo(Cursor other) {
            return key.compareTo(other.key);
        }
    }

    private final PriorityQueue<Cursor> cursors = new PriorityQueue<>();
    private TimerKey key = TimerKey.FIRST;
    private boolean isMark;
    private boolean isLeft;

    /// Reads all that they have.
    TimerMerge(List<TimerRun> runs, Tuning tuning) throws IOException {
        for (var run : runs) enter(new Cursor(run, 0, tuning));
    }

    /// Reads from `from` on, in each run not below its floor.
    TimerMerge(List<TimerRun> runs, TimerKey from, Tuning tuning) throws IOException {
        for (var run : runs)
            enter(new Cursor(run, run.firstSlot(from.compareTo(run.floor()) > 0 ? from : run.floor()), tuning));
    }

    private void enter(Cursor cursor) throws IOException {
        if (cursor.advance()) cursors.add(cursor);
    }

    /// Looks at the next timer: `key`, and whether it `isLeft`. False at the end.
    boolean next() throws IOException {
        var first = cursors.poll();
        if (first == null) return false;
        key = first.key;
        isMark = first.isMark;
        isLeft = true;
        enter(first);
        while (!cursors.isEmpty() && cursors.peek().key.equals(key)) {
            var same = cursors.remove();
            if (same.isMark != isMark) isLeft = false;
            enter(same);
        }
        return true;
    }

    TimerKey key() {
        return key;
    }

    /// False for a timer whose mark was here, too.
    boolean isLeft() {
        return isLeft;
    }

    /// True for a mark, false for a timer.
    boolean isMark() {
        return isMark;
    }
}
