// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.io.IOException;
import java.lang.foreign.MemorySegment;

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

    /// The number of 64-bit words in an entry, in memory and on disk: hash, position, store time and the message's
    /// distance from the start of its record. On disk the distance shares its word with the checksum.
    static final int WORDS = 4;

    private static final int POSITION = 8;
    private static final int MILLIS = 16;
    private static final int DISTANCE = 24;

    private final LongRows rows;

    KeyEntries(RowBlocks blocks) {
        rows = new LongRows(blocks);
    }

    int count() {
        return rows.count();
    }

    void add(long hash, long record, long position, long storeMillis) {
        rows.add(hash, position, storeMillis, position - record);
    }

    void addAll(KeyEntries source) {
        rows.addAll(source.rows, 0);
    }

    long hash(int index) {
        return rows.get(index, 0);
    }

    long record(int index) {
        return rows.get(index, 1) - rows.get(index, 3);
    }

    long position(int index) {
        return rows.get(index, 1);
    }

    /// Returns the number of entries whose messages lie below `position`.
    int countBelow(long position) {
        int low = 0;
        for (int high = count(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (position(middle) < position) low = middle + 1;
            else high = middle;
        }
        return low;
    }

    long storeMillis(int index) {
        return rows.get(index, 2);
    }

    KeyIndex.Hit hit(int index) {
        return new KeyIndex.Hit(record(index), rows.get(index, 1), storeMillis(index));
    }

    void dropFirst(int dropped) {
        rows.dropFirst(dropped);
    }

    void truncateTo(int remaining) {
        rows.truncateTo(remaining);
    }

    /// Writes the entries `order[from]` to `order[end - 1]` to `out`. They are scattered in memory, so a separate
    /// loop gathers them in `words` first, which lets the processor overlap the cache misses.
    void writeTo(RunWriter out, int[] order, int from, int end, long[] words) throws IOException {
        int wordCount = (end - from) * WORDS;
        for (int slot = from; slot < end; slot++) rows.copyRow(order[slot], words, (slot - from) * WORDS);
        for (int at = 0; at < wordCount; at += WORDS) {
            int distance = (int) words[at + 3];
            words[at + 3] = (long) distance << 32
                    | Integer.toUnsignedLong(check(words[at], words[at + 1], words[at + 2], distance));
        }
        out.put(words, wordCount);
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

    /// Returns true if the entry in `slot` matches its checksum.
    static boolean isSound(MemorySegment source, long slot) {
        var words = new long[WORDS];
        MemorySegment.copy(source, RunFile.LONG, slot * BYTES, words, 0, WORDS);
        return isSound(words, 0);
    }

    /// Returns true if the entry that starts at `words[at]` matches its checksum.
    static boolean isSound(long[] words, int at) {
        long last = words[at + 3];
        return (int) last == check(words[at], words[at + 1], words[at + 2], (int) (last >> 32));
    }

    private static int check(long hash, long position, long storeMillis, int distance) {
        return (int) KeyIndex.mix(KeyIndex.mix(KeyIndex.mix(hash ^ position) ^ storeMillis) ^ distance);
    }
}
