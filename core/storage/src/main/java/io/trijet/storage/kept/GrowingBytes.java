// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;

/// A growable byte buffer in memory.
final class GrowingBytes {
    /// Small, because a new kept file has one buffer for each of its queues.
    private static final int FIRST_BYTES = 24;

    private byte[] all = new byte[FIRST_BYTES];
    private int size;

    /// Returns the next length of a full array. It grows by only a quarter, because the index of a new kept file
    /// is outside the memory budget.
    static int grown(int length) {
        return length + length / 4;
    }

    /// Returns space for the next `bytes`. The space is valid until the next call.
    MemorySegment next(int bytes) {
        if (size + bytes > all.length) all = Arrays.copyOf(all, Math.max(size + bytes, grown(all.length)));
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
