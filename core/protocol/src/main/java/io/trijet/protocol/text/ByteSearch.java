// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.text;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// Finds separators in encoded text, comparing eight bytes at a time.
public final class ByteSearch {
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long LOW_BITS = 0x0101010101010101L;
    private static final long HIGH_BITS = 0x8080808080808080L;

    private ByteSearch() {}

    /// Returns the first index of `wanted` from `from` until before `to`, or `to` if there is none.
    public static int indexOf(byte[] bytes, int from, int to, byte wanted) {
        return indexOfEither(bytes, from, to, wanted, wanted);
    }

    /// Returns the first index of `one` or `other` from `from` until before `to`, or `to` if there is none.
    public static int indexOfEither(byte[] bytes, int from, int to, byte one, byte other) {
        int i = from;
        for (; i <= to - Long.BYTES; i += Long.BYTES) {
            long word = (long) WORDS.get(bytes, i);
            long found = matches(word, one) | matches(word, other);
            if (found != 0) return i + Long.numberOfTrailingZeros(found) / Byte.SIZE;
        }
        while (i < to && bytes[i] != one && bytes[i] != other) i++;
        return i;
    }

    /// Returns a word whose lowest set bit lies in the lowest byte that equals `wanted`, or 0 if none does.
    private static long matches(long word, byte wanted) {
        long zeroWhereEqual = word ^ (LOW_BITS * (wanted & 0xff));
        return (zeroWhereEqual - LOW_BITS) & ~zeroWhereEqual & HIGH_BITS;
    }
}
