// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.netty.buffer.ByteBuf;
import java.lang.foreign.MemorySegment;

/// Copies memory segments into Netty's buffers. A segment that exposes its array needs no intermediate view.
final class SegmentCopy {
    private SegmentCopy() {}

    /// Appends the `length` bytes at `offset` of `source` to `target`.
    static void append(ByteBuf target, MemorySegment source, int offset, int length) {
        assert offset >= 0 && length <= source.byteSize() - offset : offset + " + " + length + " outside " + source;
        if (length == 0) return;
        if (source.heapBase().orElse(null) instanceof byte[] array)
            target.writeBytes(array, (int) source.address() + offset, length);
        else target.writeBytes(source.asByteBuffer().limit(offset + length).position(offset));
    }
}
