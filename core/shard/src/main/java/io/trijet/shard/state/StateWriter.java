// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.storage.Spool;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/// A growable big-endian byte buffer. A string is written as its length in bytes (i32) and UTF-8.
final class StateWriter {
    private byte[] bytes;
    private int length;

    /// The number of bytes already moved from this buffer to temporary storage (a `Spool`). If a block's length
    /// prefix was moved before the length was known, `lateLengths` holds the value until the next move writes it.
    private int moved;

    private final Map<Integer, Integer> lateLengths = new TreeMap<>();

    StateWriter() {
        this(256);
    }

    /// Creates a buffer with an initial capacity of `expectedBytes`.
    StateWriter(int expectedBytes) {
        bytes = new byte[expectedBytes];
    }

    /// Starts a block whose length is not known yet. Returns the position to pass to `end`.
    int begin() {
        int32(0);
        return Math.addExact(moved, length);
    }

    void end(int begin) {
        int at = begin - Integer.BYTES;
        int blockLength = Math.addExact(moved, length) - begin;
        if (at < moved) lateLengths.put(at, blockLength);
        else ByteBuffer.wrap(bytes).putInt(at - moved, blockLength);
    }

    int bufferedBytes() {
        return length;
    }

    /// Moves the buffered bytes to the spool, which must hold all earlier bytes.
    void moveTo(Spool spool) throws IOException {
        spool.append(toSegment());
        moved = Math.addExact(moved, length);
        length = 0;
        for (var late : lateLengths.entrySet())
            spool.write(
                    late.getKey(),
                    new StateWriter(Integer.BYTES).int32(late.getValue()).toSegment());
        lateLengths.clear();
    }

    StateWriter int8(int value) {
        ensure(1);
        bytes[length++] = (byte) value;
        return this;
    }

    StateWriter bool(boolean value) {
        return int8(value ? 1 : 0);
    }

    StateWriter int32(int value) {
        ensure(4);
        for (int shift = 24; shift >= 0; shift -= 8) bytes[length++] = (byte) (value >>> shift);
        return this;
    }

    StateWriter int64(long value) {
        return int32((int) (value >>> 32)).int32((int) value);
    }

    StateWriter text(String value) {
        return block(value.getBytes(StandardCharsets.UTF_8));
    }

    StateWriter block(byte[] block) {
        int32(block.length);
        ensure(block.length);
        System.arraycopy(block, 0, bytes, length, block.length);
        length += block.length;
        return this;
    }

    /// Returns the buffered bytes without copying. Nothing may be written while the result is in use.
    MemorySegment toSegment() {
        return MemorySegment.ofArray(bytes).asSlice(0, length);
    }

    byte[] toBytes() {
        return Arrays.copyOf(bytes, length);
    }

    private void ensure(int more) {
        if (length + more > bytes.length) bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, length + more));
    }
}
