// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.name.Language;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/// Encodes and decodes frames (RocketMQ: `RemotingCommand`).
///
/// ```
///  0        4                                    8
///  ├ length ┼ encoding << 24 | header length ────┼ header ┼ body ┤   length counts what follows it
/// ```
///
/// Everything is checked before it is used, and nothing is allocated for a declared length: the code that
/// reads the socket calls `frameBytes` first, and passes whole frames.
public final class FrameCodec {
    /// Bytes before the header, including the length.
    public static final int PREFIX_BYTES = 8;
    /// The version advertised in outgoing frames: RocketMQ 5.5.0 (`MQVersion`). Clients infer the broker's features
    /// from it.
    public static final int VERSION = 513;

    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    static final int HEADER_LENGTH_MASK = 0xFFFFFF;

    private FrameCodec() {}

    /// Validates the length in a frame's first four bytes, and returns the size of the whole frame.
    public static int frameBytes(int declaredLength, Limits limits) throws MalformedFrameException {
        if (declaredLength < PREFIX_BYTES - 4)
            throw new MalformedFrameException(
                    "the declared frame length of " + declaredLength + " bytes is too short for a header");
        if (declaredLength > limits.frameBytes() - 4)
            throw new MalformedFrameException("the declared frame length is " + declaredLength + " bytes; at most "
                    + (limits.frameBytes() - 4) + " are accepted");
        return 4 + declaredLength;
    }

    /// Decodes one whole frame. Its body is a view of `bytes`; everything else is copied.
    public static Frame decode(MemorySegment bytes, Limits limits) throws MalformedFrameException {
        return new FrameReader().read(bytes, limits);
    }

    /// Validates the two lengths in a whole frame's prefix, and returns that of its header.
    static int headerBytes(MemorySegment bytes, Limits limits) throws MalformedFrameException {
        if (bytes.byteSize() < PREFIX_BYTES)
            throw new MalformedFrameException("a frame of " + bytes.byteSize() + " bytes is too short");
        if (frameBytes(bytes.get(INT, 0), limits) != bytes.byteSize())
            throw new MalformedFrameException("the declared frame length is " + bytes.get(INT, 0)
                    + " bytes, but the actual length is " + (bytes.byteSize() - 4));
        int headerBytes = bytes.get(INT, 4) & HEADER_LENGTH_MASK;
        if (headerBytes > limits.headerBytes())
            throw new MalformedFrameException("the header length is " + headerBytes + " bytes; at most "
                    + limits.headerBytes() + " are accepted");
        if (headerBytes > bytes.byteSize() - PREFIX_BYTES)
            throw new MalformedFrameException(
                    "a header of " + headerBytes + " bytes does not fit in a frame of length " + bytes.byteSize());
        return headerBytes;
    }

    /// Returns the wire code of a frame's header encoding, without validating it.
    static int encodingCode(MemorySegment bytes) {
        return bytes.get(INT, 4) >>> 24;
    }

    /// Encodes the response to a request. The header is binary for Java clients from version 4.1.0 on, which read
    /// both encodings, and otherwise has the request's encoding.
    public static MemorySegment encodeResponse(Frame request, Response response) {
        return new FrameWriter().response(request.replyFormat(), response);
    }

    /// Encodes a request to a client, with a JSON header, which every client reads.
    public static MemorySegment encodePush(Push push, int opaque) {
        var frame = new Frame(
                HeaderEncoding.JSON,
                push.code(),
                Language.JAVA,
                VERSION,
                opaque,
                push.isOneWay() ? Frame.ONE_WAY : 0,
                null,
                push.fields(),
                push.body());
        return encode(frame);
    }

    /// Encodes any frame unchanged.
    public static MemorySegment encode(Frame frame) {
        return new FrameWriter().frame(frame);
    }
}
