// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.util.ArrayList;

/// Rows of a few longs each, in insertion order, stored in fixed-size blocks.
///
/// The blocks are reused. An index holds megabytes for some seconds; in large growing arrays they would be
/// copied, and then moved by the garbage collector while the node pauses.
final class LongRows {
    /// Rows per block.
    static final int BLOCK = 1024;

    private static final int FIRST = 2;

    private final int width;
    private final RowBlocks pool;
    private final ArrayList<long[]> blocks = new ArrayList<>(0);
    /// The first row's place in the first block.
    private int begin;
    private int count;

    LongRows(RowBlocks pool) {
        this.width = pool.width();
        this.pool = pool;
    }

    int count() {
        return count;
    }

    long get(int row, int word) {
        int at = begin + row;
        return blocks.get(at / BLOCK)[at % BLOCK * width + word];
    }

    void copyRow(int row, long[] target, int targetAt) {
        int at = begin + row;
        var block = blocks.get(at / BLOCK);
        for (int word = 0; word < width; word++) target[targetAt + word] = block[at % BLOCK * width + word];
    }

    void add(long first, long second, long third) {
        var block = blockOfNext();
        int at = (begin + count++) % BLOCK * width;
        block[at] = first;
        block[at + 1] = second;
        block[at + 2] = third;
    }

    void add(long first, long second, long third, long fourth) {
        var block = blockOfNext();
        int at = (begin + count++) % BLOCK * width;
        block[at] = first;
        block[at + 1] = second;
        block[at + 2] = third;
        block[at + 3] = fourth;
    }

    /// The block for the next row, with room for it.
    private long[] blockOfNext() {
        int end = begin + count;
        int number = end / BLOCK;
        // The first block starts small and grows, because most queues have few messages at a time.
        if (number == blocks.size()) blocks.add(pool.take(blocks.isEmpty() ? FIRST : BLOCK));
        var block = blocks.get(number);
        return end % BLOCK * width < block.length ? block : grow(block);
    }

    private long[] grow(long[] first) {
        var larger = pool.take(Math.min(BLOCK, 2 * first.length / width));
        System.arraycopy(first, 0, larger, 0, first.length);
        pool.release(blocks.set(0, larger));
        return larger;
    }

    /// Drops the first rows, and frees their memory.
    void dropFirst(int dropped) {
        begin += dropped;
        count -= dropped;
        for (; begin >= BLOCK; begin -= BLOCK) pool.release(blocks.removeFirst());
        if (count == 0) cutTo(0);
        else if (count < BLOCK) compact();
    }

    private void compact() {
        var only = pool.take(count);
        for (int row = 0; row < count; row++) copyRow(row, only, row * width);
        blocks.forEach(pool::release);
        blocks.clear();
        blocks.add(only);
        begin = 0;
    }

    /// Drops all but the first `remaining` rows.
    void cutTo(int remaining) {
        count = Math.min(count, remaining);
        if (count == 0) begin = 0;
        while (blocks.size() > Math.ceilDiv(begin + count, BLOCK)) pool.release(blocks.removeLast());
    }
}
