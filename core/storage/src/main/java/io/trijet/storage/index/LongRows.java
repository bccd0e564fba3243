// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.util.ArrayList;

/// Rows of a few longs each, in insertion order, stored in fixed-size blocks.
///
/// The blocks are reused. An index holds megabytes for some seconds; in large growing arrays they would be
/// copied, and then moved by the garbage collector while the node pauses.
final class LongRows {

    private static final int FIRST = 2;

    private final int width;
    private final RowBlocks pool;
    private final ArrayList<long[]> blocks = new ArrayList<>(0);
    /// The index of the first row within the first block.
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
        assert row >= 0 && row < count : "row " + row + " of " + count;
        int at = begin + row;
        return blocks.get(at >> pool.blockBits())[offsetInBlock(at) + word];
    }

    void copyRow(int row, long[] target, int targetAt) {
        assert row >= 0 && row < count : "row " + row + " of " + count;
        int at = begin + row;
        var block = blocks.get(at >> pool.blockBits());
        for (int word = 0; word < width; word++) target[targetAt + word] = block[offsetInBlock(at) + word];
    }

    void add(long first, long second, long third) {
        var block = blockOfNext();
        int at = offsetInBlock(begin + count++);
        block[at] = first;
        block[at + 1] = second;
        block[at + 2] = third;
    }

    void add(long first, long second, long third, long fourth) {
        var block = blockOfNext();
        int at = offsetInBlock(begin + count++);
        block[at] = first;
        block[at + 1] = second;
        block[at + 2] = third;
        block[at + 3] = fourth;
    }

    /// Adds the rows of `source` from the row `first` on. It copies whole blocks, which is fast even in the
    /// interpreter.
    void addAll(LongRows source, int first) {
        assert source.width == width : "rows of " + source.width + " words added to rows of " + width;
        for (int row = first; row < source.count; ) {
            var from = source.blocks.get((source.begin + row) >> source.pool.blockBits());
            int fromAt = source.offsetInBlock(source.begin + row);
            var to = blockOfNext();
            int toAt = offsetInBlock(begin + count);
            int copied = Math.min(source.count - row, Math.min(from.length - fromAt, to.length - toAt) / width);
            System.arraycopy(from, fromAt, to, toAt, copied * width);
            count += copied;
            row += copied;
        }
    }

    private int offsetInBlock(int at) {
        return (at & (pool.blockRows() - 1)) * width;
    }

    /// Returns the block for the next row, allocating or growing it if necessary.
    private long[] blockOfNext() {
        int end = begin + count;
        int number = end >> pool.blockBits();
        // The first block starts small and grows, because most queues have few messages at a time.
        if (number == blocks.size()) blocks.add(pool.take(blocks.isEmpty() ? FIRST : pool.blockRows()));
        var block = blocks.get(number);
        return offsetInBlock(end) < block.length ? block : grow(block);
    }

    private long[] grow(long[] first) {
        var larger = pool.take(Math.min(pool.blockRows(), 2 * first.length / width));
        System.arraycopy(first, 0, larger, 0, first.length);
        pool.release(blocks.set(0, larger));
        return larger;
    }

    /// Drops the first rows, and frees their memory.
    void dropFirst(int dropped) {
        assert dropped >= 0 && dropped <= count : "dropping " + dropped + " of " + count + " rows";
        begin += dropped;
        count -= dropped;
        for (; begin >= pool.blockRows(); begin -= pool.blockRows()) pool.release(blocks.removeFirst());
        if (count == 0) truncateTo(0);
        else if (count < pool.blockRows()) compact();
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
    void truncateTo(int remaining) {
        count = Math.min(count, remaining);
        if (count == 0) begin = 0;
        while (blocks.size() > Math.ceilDiv(begin + count, pool.blockRows())) pool.release(blocks.removeLast());
    }
}
