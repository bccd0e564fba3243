// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// Decodes frames, and reuses the buffers in which it parses JSON headers.
///
/// Owned by one lane or thread. A decoded frame does not refer to these buffers, so later calls do not change it.
public final class FrameReader {
    private final ByteSink jsonHeader = new ByteSink(0);
    private final JsonHeaderReader json = new JsonHeaderReader();

    /// Decodes one whole frame. Its body is a view of `bytes`; everything else is copied.
    public Frame read(MemorySegment bytes, Limits limits) throws MalformedFrameException {
        int headerBytes = FrameCodec.headerBytes(bytes, limits);
        int encoding = FrameCodec.encodingCode(bytes);
        var body = bytes.asSlice(FrameCodec.PREFIX_BYTES + headerBytes);
        return switch (encoding) {
            case 0 -> jsonReader(bytes, headerBytes, limits).read(body);
            case 1 -> BinaryHeader.decode(copyOfHeader(bytes, headerBytes), body, limits);
            default -> throw new MalformedFrameException("unknown header encoding " + encoding + "; expected 0 or 1");
        };
    }

    private JsonHeaderReader jsonReader(MemorySegment bytes, int headerBytes, Limits limits) {
        jsonHeader.clear();
        jsonHeader.put(bytes, FrameCodec.PREFIX_BYTES, headerBytes);
        return json.begin(jsonHeader.bytes(), headerBytes, limits);
    }

    private static byte[] copyOfHeader(MemorySegment bytes, int headerBytes) {
        var header = new byte[headerBytes];
        MemorySegment.copy(bytes, ValueLayout.JAVA_BYTE, FrameCodec.PREFIX_BYTES, header, 0, headerBytes);
        return header;
    }
}
