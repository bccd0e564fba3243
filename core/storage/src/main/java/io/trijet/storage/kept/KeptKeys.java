// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import static io.trijet.storage.kept.KeptFile.INT;
import static io.trijet.storage.kept.KeptFile.LONG;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;

/// The keys of the messages in a kept file, sorted: 8 bytes each, the first 39 bits of the key's hash and the number
/// of its record's place.
///
/// ```
///  ├ key 8 … ┼ per block: first key 8, crc of the block 4 … ┼ crc of the last part 4 ┤
/// ```
///
/// A search reads the list of blocks, and usually a single block.
final class KeptKeys {
    /// The number of keys per block.
    static final int BLOCK = 2048;

    static final int ROW_BYTES = Long.BYTES + Integer.BYTES;

    private static final int PLACE_BITS = 24;
    private static final int UNUSED_HASH_BITS = 25;

    /// Reads a byte range of the file.
    interface Source {
        MemorySegment read(long position, long bytes) throws IOException;
    }

    private final Source source;
    private final long at;
    private final int count;

    /// Creates a reader of `count` keys that start at offset `at` in `source`.
    KeptKeys(Source source, long at, int count) {
        this.source = source;
        this.at = at;
        this.count = count;
    }

    static long bytes(int count) {
        return (long) count * Long.BYTES + (long) blocks(count) * ROW_BYTES + Integer.BYTES;
    }

    private static int blocks(int count) {
        return (count + BLOCK - 1) / BLOCK;
    }

    /// Packs a hash prefix and a record index into a key. Keys are never negative, so they sort by hash.
    static long key(long hash, int place) {
        assert (place >>> PLACE_BITS) == 0 : "record index " + place + " exceeds " + PLACE_BITS + " bits";
        return hash >>> UNUSED_HASH_BITS << PLACE_BITS | place;
    }

    /// Returns the indexes of up to `max` records that may have a key with this hash, newest first. Searches only
    /// the file's first `end` records.
    List<Integer> places(long hash, int end, int max) throws IOException {
        var found = new ArrayList<Integer>();
        if (count == 0) return found;
        var rows = rows();
        long min = key(hash, 0);
        long below = key(hash, 0) + end;
        for (int number = lastRowBelow(rows, below); number >= 0; number--) {
            var block = block(rows, number);
            for (int i = (int) (block.byteSize() / Long.BYTES) - 1; i >= 0; i--) {
                long key = block.get(LONG, (long) i * Long.BYTES);
                if (key >= below) continue;
                if (key < min || found.size() == max) return found;
                int place = (int) (key - min);
                // A message may have a key twice.
                if (found.isEmpty() || found.getLast() != place) found.add(place);
            }
        }
        return found;
    }

    private MemorySegment rows() throws IOException {
        long bytes = (long) blocks(count) * ROW_BYTES;
        var all = source.read(at + (long) count * Long.BYTES, bytes + Integer.BYTES);
        var rows = all.asSlice(0, bytes);
        if (KeptFile.checksum(rows) != all.get(INT, bytes)) throw new IOException("its list of blocks is damaged");
        return rows;
    }

    /// Returns the index of the last block whose first key is less than `key`, or -1 if there is none.
    private static int lastRowBelow(MemorySegment rows, long key) {
        int low = -1;
        int high = (int) (rows.byteSize() / ROW_BYTES) - 1;
        while (low < high) {
            int middle = (low + high + 1) >> 1;
            if (rows.get(LONG, (long) middle * ROW_BYTES) < key) low = middle;
            else high = middle - 1;
        }
        return low;
    }

    private MemorySegment block(MemorySegment rows, int number) throws IOException {
        int first = number * BLOCK;
        var block = source.read(at + (long) first * Long.BYTES, (long) Math.min(BLOCK, count - first) * Long.BYTES);
        if (KeptFile.checksum(block) != rows.get(INT, (long) number * ROW_BYTES + Long.BYTES))
            throw new IOException("block " + number + " of its keys is damaged");
        return block;
    }
}
