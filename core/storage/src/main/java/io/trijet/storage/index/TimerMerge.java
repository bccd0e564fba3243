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

    /// A sequential reader of one index file, starting at a given entry.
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

        /// Advances to the next entry. Returns false at the end of the file.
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

    /// Creates a reader of all entries of the given index files.
    TimerMerge(List<TimerRun> runs, Tuning tuning) throws IOException {
        for (var run : runs) enter(new Cursor(run, 0, tuning));
    }

    /// Creates a reader that starts at the key `from`. It also skips the leading entries of each index file that
    /// are known to belong to completed timers.
    TimerMerge(List<TimerRun> runs, TimerKey from, Tuning tuning) throws IOException {
        for (var run : runs)
            enter(new Cursor(run, run.firstSlot(from.compareTo(run.floor()) > 0 ? from : run.floor()), tuning));
    }

    private void enter(Cursor cursor) throws IOException {
        if (cursor.advance()) cursors.add(cursor);
    }

    /// Advances to the next key, or returns false at the end. `key`, `isUncancelled` and `isMark` then describe the
    /// entry.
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

    /// Returns false if the index files contain both the current timer and its tombstone, which cancel each other.
    boolean isUncancelled() {
        return isLeft;
    }

    /// Returns true if the current entry is the tombstone of a completed timer rather than a timer.
    boolean isMark() {
        return isMark;
    }
}
