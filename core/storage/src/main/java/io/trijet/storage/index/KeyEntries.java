// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;

/// Entries of the key index: in memory in insertion order, and the layout on disk, where each entry has a
/// checksum.
///
/// ```
///  0      8          16           24                       28      32
///  ├ hash ┼ position ┼ store time ┼ position past record ¹ ┼ check ┤
/// ```
///
/// ¹ distance from the start of the record to the start of the message.
final class KeyEntries {
    static final int BYTES = 32;

    /// A row in memory holds: hash, record, position, store time.
    private static final int WORDS = 4;
    private static final int POSITION = 8;
    private static final int MILLIS = 16;
    private static final int DISTANCE = 24;
    private static final int CHECK = 28;

    private final LongRows rows = new LongRows(WORDS, new ArrayDeque<>());

    int count() {
        return rows.count();
    }

    void add(long hash, long record, long position, long storeMillis) {
        rows.add(hash, record, position, storeMillis);
    }

    long hash(int index) {
        return rows.get(index, 0);
    }

    long record(int index) {
        return rows.get(index, 1);
    }

    long storeMillis(int index) {
        return rows.get(index, 3);
    }

    KeyIndex.Hit hit(int index) {
        return new KeyIndex.Hit(record(index), rows.get(index, 2), storeMillis(index));
    }

    void dropFirst(int dropped) {
        rows.dropFirst(dropped);
    }

    void cutTo(int remaining) {
        rows.cutTo(remaining);
    }

    /// Writes one entry to slot `slot` of `target`.
    void copyTo(MemorySegment target, long slot, int index) {
        long at = slot * BYTES;
        var hit = hit(index);
        target.set(RunFile.LONG, at, hash(index));
        target.set(RunFile.LONG, at + POSITION, hit.position());
        target.set(RunFile.LONG, at + MILLIS, hit.storeMillis());
        target.set(RunFile.INT, at + DISTANCE, (int) (hit.position() - hit.record()));
        target.set(RunFile.INT, at + CHECK, check(target, at));
    }

    static long hash(MemorySegment source, long slot) {
        return source.get(RunFile.LONG, slot * BYTES);
    }

    static KeyIndex.Hit hit(MemorySegment source, long slot) {
        long at = slot * BYTES;
        long position = source.get(RunFile.LONG, at + POSITION);
        long record = position - source.get(RunFile.INT, at + DISTANCE);
        return new KeyIndex.Hit(record, position, source.get(RunFile.LONG, at + MILLIS));
    }

    /// False if an entry is damaged.
    static boolean isSound(MemorySegment source, long slot) {
        long at = slot * BYTES;
        return source.get(RunFile.INT, at + CHECK) == check(source, at);
    }

    private static int check(MemorySegment source, long at) {
        long mixed = source.get(RunFile.LONG, at);
        mixed = KeyIndex.mix(mixed ^ source.get(RunFile.LONG, at + POSITION));
        mixed = KeyIndex.mix(mixed ^ source.get(RunFile.LONG, at + MILLIS));
        mixed = KeyIndex.mix(mixed ^ source.get(RunFile.INT, at + DISTANCE));
        return (int) mixed;
    }
}
