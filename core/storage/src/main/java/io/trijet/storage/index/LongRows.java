// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;

/// Rows of a few longs each, in insertion order, stored in fixed-size blocks.
///
/// The blocks are reused. An index holds megabytes for some seconds; in large growing arrays they would be
/// copied, and then moved by the garbage collector while the node pauses.
final class LongRows {
    /// Rows per block.
    static final int BLOCK = 1024;

    private static final int FIRST = 8;

    private final int width;
    private final ArrayDeque<long[]> spare;
    private final ArrayList<long[]> blocks = new ArrayList<>(0);
    /// The first row's place in the first block.
    private int begin;
    private int count;

    /// `spare`: free blocks, shared by all `LongRows` of this width.
    LongRows(int width, ArrayDeque<long[]> spare) {
        this.width = width;
        this.spare = spare;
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
        if (number == blocks.size()) blocks.add(newBlock());
        var block = blocks.get(number);
        if (end % BLOCK * width == block.length) {
            block = Arrays.copyOf(block, 2 * block.length);
            blocks.set(number, block);
        }
        return block;
    }

    /// The first block starts small and grows, because most queues have few messages at a time.
    private long[] newBlock() {
        if (blocks.isEmpty()) return new long[FIRST * width];
        return spare.isEmpty() ? new long[BLOCK * width] : spare.removeLast();
    }

    /// Drops the first rows.
    void dropFirst(int dropped) {
        begin += dropped;
        count -= dropped;
        while (begin >= BLOCK && blocks.size() > 1) {
            spare.addLast(blocks.removeFirst());
            begin -= BLOCK;
        }
        if (count == 0) cutTo(0);
    }

    /// Drops all but the first `remaining` rows. At most one block is kept if none remains.
    void cutTo(int remaining) {
        count = Math.min(count, remaining);
        if (count == 0) begin = 0;
        while (blocks.size() > 1 && (blocks.size() - 1) * BLOCK >= begin + count) spare.addLast(blocks.removeLast());
    }
}
