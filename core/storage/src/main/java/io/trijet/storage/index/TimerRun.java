// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.io.IOException;
import java.lang.foreign.MemorySegment;

/// One run of the timer index: timers, and marks of timers that are done, sorted by `TimerKey`.
///
/// ```
/// entry  0          8              16      20
///        ├ due time ┼ position ¹ ──┼ check ┤
/// table  0       8         16      24          32
///        ├ count ┼ pending ┼ begin ┼ floor due ┼ floor position ┤
/// ```
///
/// ¹ negative, as `-1 - position`, for a mark.
///
/// `pending` is the number of timers that were not done at the log position where the run ends; none of them lies below
/// the floor. The index started at log position `begin`.
final class TimerRun {
    static final int BYTES = 20;
    static final int TABLE_BYTES = 40;

    private static final int POSITION = 8;
    private static final int CHECK = 16;

    /// A summary of all timers as of the log position at which this index file ends.
    record Summary(long pending, long begin, TimerKey floor) {
        static final Summary NOTHING = new Summary(0, 0, TimerKey.FIRST);
    }

    private final RunFile file;
    private final long count;
    private final Summary summary;
    private TimerKey floor;

    TimerRun(RunFile file) throws IOException {
        this.file = file;
        var table = file.table();
        this.count = table.get(RunFile.LONG, 0);
        this.summary = new Summary(
                table.get(RunFile.LONG, 8),
                table.get(RunFile.LONG, 16),
                new TimerKey(table.get(RunFile.LONG, 24), table.get(RunFile.LONG, 32)));
        this.floor = summary.floor;
    }

    /// Computes the size of an index file's data section from its metadata section, `table`. Returns -1 if the
    /// metadata is invalid.
    static long dataBytes(MemorySegment table) {
        if (table.byteSize() != TABLE_BYTES || table.get(RunFile.LONG, 32) < 0) return -1;
        long count = table.get(RunFile.LONG, 0);
        return count < 0 || count > Long.MAX_VALUE / BYTES ? -1 : count * BYTES;
    }

    static MemorySegment table(long count, Summary summary) {
        var table = MemorySegment.ofArray(new byte[TABLE_BYTES]);
        table.set(RunFile.LONG, 0, count);
        table.set(RunFile.LONG, 8, summary.pending);
        table.set(RunFile.LONG, 16, summary.begin);
        table.set(RunFile.LONG, 24, summary.floor.dueMillis());
        table.set(RunFile.LONG, 32, summary.floor.position());
        return table;
    }

    /// Fills `target` with one entry.
    static void write(MemorySegment target, TimerKey key, boolean isMark) {
        target.set(RunFile.LONG, 0, key.dueMillis());
        target.set(RunFile.LONG, POSITION, isMark ? ~key.position() : key.position());
        target.set(RunFile.INT, CHECK, check(target, 0));
    }

    private static int check(MemorySegment source, long at) {
        long mixed = KeyIndex.mix(source.get(RunFile.LONG, at) + 1);
        return (int) KeyIndex.mix(mixed ^ source.get(RunFile.LONG, at + POSITION));
    }

    RunFile file() {
        return file;
    }

    long count() {
        return count;
    }

    Summary summary() {
        return summary;
    }

    /// Returns the key below which every timer of this index file is completed.
    TimerKey floor() {
        return floor;
    }

    /// Raises the floor (the key below which all timers are completed) to `known`, the floor of a newer index file,
    /// if that is higher.
    void raiseFloor(TimerKey known) {
        if (known.compareTo(floor) > 0) floor = known;
    }

    /// Fills `target` with the entries from `slot` on.
    void read(long slot, MemorySegment target) throws DamagedRunException {
        try {
            file.read(slot * BYTES, target);
        } catch (IOException e) {
            throw new DamagedRunException(file, "timer index file " + file.name() + " is damaged (" + e + ")");
        }
    }

    /// Verifies and decodes the entry at byte offset `at` in a buffer filled by `read`.
    TimerKey key(MemorySegment entries, long at) throws DamagedRunException {
        if (entries.get(RunFile.INT, at + CHECK) != check(entries, at))
            throw new DamagedRunException(file, "a timer in index file " + file.name() + " is damaged");
        long position = entries.get(RunFile.LONG, at + POSITION);
        return new TimerKey(entries.get(RunFile.LONG, at), isMark(entries, at) ? ~position : position);
    }

    static boolean isMark(MemorySegment entries, long at) {
        return entries.get(RunFile.LONG, at + POSITION) < 0;
    }
}
