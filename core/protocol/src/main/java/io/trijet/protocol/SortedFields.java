// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Iterates over the fields of one header, sorted by name. If a name is repeated, the last field wins.
///
/// Clients send few fields, and in nearly sorted order, so insertion sort is faster than a general sort.
final class SortedFields {
    private static final int NAME_LENGTH_BYTES = 2;

    private final FieldCursor cursor;
    /// The byte index at which each field starts.
    private int[] starts = new int[24];
    /// The first bytes of the field names, which distinguish most of them.
    private long[] prefixes = new long[24];
    private int count;
    private int next;

    SortedFields(Fields fields) {
        cursor = fields.cursor();
        while (cursor.next()) insert(cursor.nameAt() - NAME_LENGTH_BYTES);
    }

    /// Returns a cursor on the next field, valid until the next call, or null after the last field.
    @Nullable
    FieldCursor next() {
        if (next == count) return null;
        cursor.moveTo(starts[next++]);
        return cursor;
    }

    private void insert(int start) {
        long prefix = prefix(start);
        int at = count;
        int order = 1;
        while (at > 0 && (order = compare(at - 1, start, prefix)) > 0) at--;
        if (at > 0 && order == 0) {
            starts[at - 1] = start;
            return;
        }
        if (count == starts.length) {
            starts = Arrays.copyOf(starts, 2 * count);
            prefixes = Arrays.copyOf(prefixes, 2 * count);
        }
        System.arraycopy(starts, at, starts, at + 1, count - at);
        System.arraycopy(prefixes, at, prefixes, at + 1, count - at);
        starts[at] = start;
        prefixes[at] = prefix;
        count++;
    }

    /// Returns the first 8 bytes of a field's name, padded with zeros.
    private long prefix(int start) {
        var block = cursor.block();
        int name = start + NAME_LENGTH_BYTES;
        int bytes = Math.min(Long.BYTES, length(start));
        long prefix = 0;
        for (int i = 0; i < bytes; i++) prefix |= (block[name + i] & 0xffL) << (Long.SIZE - Byte.SIZE * (i + 1));
        return prefix;
    }

    private int compare(int index, int other, long prefix) {
        int order = Long.compareUnsigned(prefixes[index], prefix);
        return order == 0 ? compare(starts[index], other) : order;
    }

    private int compare(int one, int other) {
        var block = cursor.block();
        int oneName = one + NAME_LENGTH_BYTES;
        int otherName = other + NAME_LENGTH_BYTES;
        return Arrays.compareUnsigned(
                block, oneName, oneName + length(one), block, otherName, otherName + length(other));
    }

    private int length(int start) {
        return (cursor.block()[start] & 0xff) << 8 | (cursor.block()[start + 1] & 0xff);
    }
}
