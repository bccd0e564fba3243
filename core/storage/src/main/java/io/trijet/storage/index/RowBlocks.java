// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.util.ArrayDeque;

/// Allocates the blocks of one index's `LongRows`, counts their bytes, and reuses those of full size.
///
/// Owned by the shard's lane.
final class RowBlocks {
    /// A block's header, and the objects of a queue that exist only while it has a block.
    private static final int OVERHEAD_BYTES = 96;

    private final int width;
    private final ArrayDeque<long[]> spare = new ArrayDeque<>();
    private long usedBytes;

    /// `width`: the longs in a row.
    RowBlocks(int width) {
        this.width = width;
    }

    int width() {
        return width;
    }

    long[] take(int rows) {
        usedBytes += bytes(rows);
        return rows == LongRows.BLOCK && !spare.isEmpty() ? spare.removeLast() : new long[rows * width];
    }

    void release(long[] block) {
        usedBytes -= bytes(block.length / width);
        if (block.length == LongRows.BLOCK * width) spare.addLast(block);
    }

    long usedBytes() {
        return usedBytes;
    }

    /// Drops spare blocks until all blocks fit in `maxBytes`. Returns the bytes of the spare ones that remain.
    long trimSpare(long maxBytes) {
        while (!spare.isEmpty() && usedBytes + spare.size() * bytes(LongRows.BLOCK) > maxBytes) spare.removeLast();
        return spare.size() * bytes(LongRows.BLOCK);
    }

    private long bytes(int rows) {
        return OVERHEAD_BYTES + (long) rows * width * Long.BYTES;
    }
}
