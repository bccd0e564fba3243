// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import static io.trijet.storage.kept.KeptFile.INT;
import static io.trijet.storage.kept.KeptFile.LONG;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.zip.CRC32C;

/// The keys of a kept file that is being written, as `KeptKeys` reads them.
///
/// They are held in memory, partitioned by their first bits, until all are known. Then each partition is sorted and
/// emitted separately, so that the lane can do other work in between.
final class KeptKeysDraft {
    private static final int BUCKETS = 256;
    private static final int BUCKET_SHIFT = 55;
    private static final int FIRST_KEYS = 8;
    private static final MemorySegment NOTHING = MemorySegment.ofArray(new byte[0]);

    private final long[][] buckets = new long[BUCKETS][0];
    private final int[] counts = new int[BUCKETS];
    private int count;
    /// The number of hash buckets whose keys `next` has already sorted and returned.
    private int emitted;

    private final GrowingBytes rows = new GrowingBytes();
    private final CRC32C checksum = new CRC32C();
    /// The block directory's entry for the current block of keys. Its checksum is set when the block is complete.
    private MemorySegment row = NOTHING;

    private int inBlock;

    int count() {
        return count;
    }

    void add(long hash, int place) {
        assert emitted == 0 : "key of record " + place + " added after " + emitted + " buckets were emitted";
        long key = KeptKeys.key(hash, place);
        int bucket = (int) (key >>> BUCKET_SHIFT);
        int at = counts[bucket]++;
        if (at == buckets[bucket].length)
            buckets[bucket] = Arrays.copyOf(buckets[bucket], Math.max(FIRST_KEYS, GrowingBytes.grown(at)));
        buckets[bucket][at] = key;
        count++;
    }

    /// Returns the next batch of sorted keys, or an empty segment once all have been emitted.
    MemorySegment next() {
        while (emitted < BUCKETS && counts[emitted] == 0) emitted++;
        if (emitted == BUCKETS) return NOTHING;
        var keys = Arrays.copyOf(buckets[emitted], counts[emitted]);
        buckets[emitted++] = new long[0];
        Arrays.sort(keys);
        var bytes = MemorySegment.ofArray(new byte[keys.length * Long.BYTES]);
        for (int i = 0; i < keys.length; i++) bytes.set(LONG, (long) i * Long.BYTES, keys[i]);
        for (int at = 0; at < keys.length; ) at += addToBlock(keys[at], bytes.asSlice((long) at * Long.BYTES));
        return bytes;
    }

    /// Adds as many of `keys` as fit into the current block, and returns their number.
    private int addToBlock(long first, MemorySegment keys) {
        if (inBlock == 0) {
            row = rows.next(KeptKeys.ROW_BYTES);
            row.set(LONG, 0, first);
        }
        int size = (int) Math.min(KeptKeys.BLOCK - inBlock, keys.byteSize() / Long.BYTES);
        checksum.update(keys.asSlice(0, (long) size * Long.BYTES).asByteBuffer());
        inBlock += size;
        if (inBlock == KeptKeys.BLOCK) endBlock();
        return size;
    }

    private void endBlock() {
        row.set(INT, Long.BYTES, (int) checksum.getValue());
        checksum.reset();
        inBlock = 0;
    }

    /// Returns the block directory and its checksum, which follow the keys in the file.
    MemorySegment blocks() {
        assert emitted == BUCKETS : "only " + emitted + " of " + BUCKETS + " buckets were emitted";
        if (inBlock > 0) endBlock();
        var all = rows.bytes();
        var ended = MemorySegment.ofArray(new byte[Math.toIntExact(all.byteSize() + Integer.BYTES)]);
        ended.copyFrom(all);
        ended.set(INT, all.byteSize(), KeptFile.checksum(all));
        return ended;
    }
}
