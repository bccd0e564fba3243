// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Copies bytes to the heap, where they outlive the frame or the view of the log that they came from, and converts
/// between bytes and text in UTF-8.
public final class HeapBytes {
    private HeapBytes() {}

    public static MemorySegment copyOf(MemorySegment bytes) {
        return MemorySegment.ofArray(bytes.toArray(ValueLayout.JAVA_BYTE));
    }

    /// Concatenates `parts` into a new heap segment.
    public static MemorySegment concat(List<MemorySegment> parts) {
        long bytes = 0;
        for (var part : parts) bytes += part.byteSize();
        var whole = MemorySegment.ofArray(new byte[Math.toIntExact(bytes)]);
        long at = 0;
        for (var part : parts) {
            MemorySegment.copy(part, 0, whole, at, part.byteSize());
            at += part.byteSize();
        }
        return whole;
    }

    public static MemorySegment of(String text) {
        return MemorySegment.ofArray(text.getBytes(StandardCharsets.UTF_8));
    }

    public static String text(MemorySegment bytes) {
        return new String(bytes.toArray(ValueLayout.JAVA_BYTE), StandardCharsets.UTF_8);
    }
}
