// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;

/// A growable byte buffer in memory.
final class GrowingBytes {
    private static final int FIRST_BYTES = 1 << 10;

    private byte[] all = new byte[FIRST_BYTES];
    private int size;

    /// Returns space for the next `bytes`, at most `FIRST_BYTES`. The space is valid until the next call.
    MemorySegment next(int bytes) {
        assert bytes <= FIRST_BYTES : bytes + " bytes exceed the maximum of " + FIRST_BYTES;
        if (size + bytes > all.length) all = Arrays.copyOf(all, 2 * all.length);
        size += bytes;
        return MemorySegment.ofArray(all).asSlice(size - bytes, bytes);
    }

    MemorySegment bytes() {
        return MemorySegment.ofArray(all).asSlice(0, size);
    }

    void clear() {
        size = 0;
    }
}
