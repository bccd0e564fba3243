// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import java.util.ArrayDeque;

/// Allocates the blocks of one index's `LongRows`, counts their bytes, and reuses those of full size.
///
/// Owned by the shard's lane.
final class RowBlocks {
    /// The estimated heap overhead per block: the array header, plus the buffer objects that refer to the block.
    private static final int OVERHEAD_BYTES = 96;

    /// The binary logarithm of the rows in a block of full size.
    private static final Tunable BLOCK_BITS = new Tunable("RowBlocks.BLOCK_BITS", 10, 1);

    private final int width;
    private final ArrayDeque<long[]> spare = new ArrayDeque<>();
    private final int blockBits;
    private long usedBytes;

    /// Creates a pool for rows of `width` longs.
    RowBlocks(int width, Tuning tuning) {
        blockBits = tuning.get(BLOCK_BITS);
        this.width = width;
    }

    int width() {
        return width;
    }

    int blockBits() {
        return blockBits;
    }

    int blockRows() {
        return 1 << blockBits;
    }

    long[] take(int rows) {
        usedBytes += bytes(rows);
        return rows == blockRows() && !spare.isEmpty() ? spare.removeLast() : new long[rows * width];
    }

    void release(long[] block) {
        usedBytes -= bytes(block.length / width);
        assert usedBytes >= 0 : "released " + -usedBytes + " bytes more than were allocated";
        if (block.length == blockRows() * width) spare.addLast(block);
    }

    long usedBytes() {
        return usedBytes;
    }

    /// Drops spare blocks until all blocks fit in `maxBytes`. Returns the bytes of the spare ones that remain.
    long trimSpare(long maxBytes) {
        while (!spare.isEmpty() && usedBytes + spare.size() * bytes(blockRows()) > maxBytes) spare.removeLast();
        return spare.size() * bytes(blockRows());
    }

    private long bytes(int rows) {
        return OVERHEAD_BYTES + (long) rows * width * Long.BYTES;
    }
}
