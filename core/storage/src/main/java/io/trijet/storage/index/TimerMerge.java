// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.NestedReads;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;

/// Reads several runs of the timer index as one ordered sequence. A timer and the mark that it is done cancel each
/// other; what remains are timers, and marks for timers that are in none of these runs.
///
/// Only `next` reads. After a cold read it continues where it stopped, and the current entry is unchanged.
final class TimerMerge {
    static final Tunable WINDOW_ENTRIES = new Tunable("TimerMerge.WINDOW_ENTRIES", 409, 1);

    /// A sequential reader of one index file, starting at a given key.
    private final class Cursor implements Comparable<Cursor> {
        private final TimerRun run;
        private final TimerKey from;
        private MemorySegment window = MemorySegment.NULL;
        /// The slot of the first entry after the window, or the lower bound of the binary search for `from`.
        private long next;
        /// The upper bound of that search, which is over once `next` has reached it.
        private long searchEnd;

        private int at;
        private int filled;
        private TimerKey key = TimerKey.FIRST;
        private boolean isMark;

        Cursor(TimerRun run, TimerKey from) {
            this.run = run;
            this.from = from;
            searchEnd = from.equals(TimerKey.FIRST) ? 0 : run.count();
        }

        private void seek() throws IOException {
            var entry = MemorySegment.ofArray(new byte[TimerRun.BYTES]);
            while (next < searchEnd) {
                long middle = (next + searchEnd) >>> 1;
                run.read(middle, entry);
                if (run.key(entry, 0).compareTo(from) < 0) next = middle + 1;
                else searchEnd = middle;
            }
        }

        /// Reads the next entries if the window is used up.
        void fill() throws IOException {
            if (next < searchEnd) seek();
            if (at < filled || next == run.count()) return;
            int bytes = (int) Math.min(windowEntries, run.count() - next) * TimerRun.BYTES;
            if (window.byteSize() < bytes) window = MemorySegment.ofArray(new byte[bytes]);
            run.read(next, window.asSlice(0, bytes));
            next += bytes / TimerRun.BYTES;
            filled = bytes;
            at = 0;
        }

        /// Advances to the next entry, after `fill`. Returns false at the end of the file.
        boolean advance() throws IOException {
            if (at == filled) return false;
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
    /// The cursors that must advance before the next key is known.
    private final List<Cursor> behind = new ArrayList<>();

    private final int windowEntries;
    private TimerKey key = TimerKey.FIRST;
    private boolean isMark;
    private boolean isLeft;

    /// Creates a reader of all entries of the given index files.
    TimerMerge(List<TimerRun> runs, Tuning tuning) {
        windowEntries = tuning.get(WINDOW_ENTRIES);
        for (var run : runs) behind.add(new Cursor(run, TimerKey.FIRST));
    }

    /// Creates a reader that starts at the key `from`. It also skips the leading entries of each index file that
    /// are known to belong to completed timers.
    TimerMerge(List<TimerRun> runs, TimerKey from, Tuning tuning) {
        windowEntries = tuning.get(WINDOW_ENTRIES);
        for (var run : runs) behind.add(new Cursor(run, from.compareTo(run.floor()) > 0 ? from : run.floor()));
    }

    /// Advances to the next key, or returns false at the end. `key`, `isUncancelled` and `isMark` then describe the
    /// entry.
    boolean next() throws IOException {
        NestedReads.each(behind, Cursor::fill);
        for (var cursor : behind) if (cursor.advance()) cursors.add(cursor);
        behind.clear();
        var first = cursors.poll();
        if (first == null) return false;
        key = first.key;
        isMark = first.isMark;
        isLeft = true;
        behind.add(first);
        while (!cursors.isEmpty() && cursors.peek().key.equals(key)) {
            var same = cursors.remove();
            if (same.isMark != isMark) isLeft = false;
            behind.add(same);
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
