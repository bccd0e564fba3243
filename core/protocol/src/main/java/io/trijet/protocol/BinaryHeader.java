// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.name.Language;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The binary header (RocketMQ: `RocketMQSerializable`).
///
/// ```
///  0      2          3         5        9      13
///  ├ code ┼ language ┼ version ┼ opaque ┼ flag ┼ remark length 4 ┼ remark ┼ fields length 4 ┼ fields ┤
/// ```
///
/// A code has 16 bits here; larger ones need the JSON header.
final class BinaryHeader {
    private static final int REMARK_LENGTH = 13;
    /// The size of the fixed part of the header, which precedes the remark.
    static final int HEAD_BYTES = REMARK_LENGTH;

    private BinaryHeader() {}

    static boolean canCarry(int code) {
        return code >= 0 && code <= Short.MAX_VALUE;
    }

    static Frame decode(byte[] header, MemorySegment body, Limits limits) throws MalformedFrameException {
        int remarkLength = lengthAt(header, REMARK_LENGTH, "remark");
        int remarkAt = REMARK_LENGTH + 4;
        int fieldsLength = lengthAt(header, remarkAt + remarkLength, "fields");
        int fieldsAt = remarkAt + remarkLength + 4;
        if (fieldsAt + fieldsLength != header.length)
            throw new MalformedFrameException("the fields end at byte " + (fieldsAt + fieldsLength)
                    + ", but the header length is " + header.length);
        checkFields(header, fieldsAt, limits.headerFields());
        return new Frame(
                HeaderEncoding.ROCKETMQ,
                shortAt(header, 0),
                Language.ofWireCode(header[2]),
                shortAt(header, 3),
                intAt(header, 5),
                intAt(header, 9),
                remark(header, remarkAt, remarkLength),
                remarkLength == 0 ? Fields.ofChecked(header, fieldsAt, header.length) : copyOfFields(header, fieldsAt),
                body);
    }

    /// Copies the fields, so that a waiting request does not retain a remark that the memory budget does not count.
    private static Fields copyOfFields(byte[] header, int from) {
        var block = Arrays.copyOfRange(header, from, header.length);
        return Fields.ofChecked(block, 0, block.length);
    }

    /// Decodes only the fixed part of the header, so it succeeds even if the remark or fields are malformed.
    /// Returns empty if the header is too short.
    static Optional<Frame> decodeHead(byte[] header) {
        if (header.length < HEAD_BYTES) return Optional.empty();
        return Optional.of(new Frame(
                HeaderEncoding.ROCKETMQ,
                shortAt(header, 0),
                Language.ofWireCode(header[2]),
                shortAt(header, 3),
                intAt(header, 5),
                intAt(header, 9),
                null,
                Fields.NONE,
                Response.NO_BODY));
    }

    static void encode(Frame frame, ByteSink sink) {
        sink.putShort(frame.code());
        sink.put((byte) frame.language().wireCode());
        sink.putShort(frame.version());
        sink.putInt(frame.opaque());
        sink.putInt(frame.flag());
        encodeContent(frame.remark(), frame.fields(), sink);
    }

    /// Encodes the header of a response without creating a `Frame`.
    static void encode(Response response, int opaque, ByteSink sink) {
        sink.putShort(response.code());
        sink.put((byte) Language.JAVA.wireCode());
        sink.putShort(FrameCodec.VERSION);
        sink.putInt(opaque);
        sink.putInt(Frame.RESPONSE);
        encodeContent(response.remark(), response.fields(), sink);
    }

    private static void encodeContent(@Nullable String remark, Fields fields, ByteSink sink) {
        int remarkAt = sink.size();
        sink.putInt(0);
        if (remark != null) {
            sink.putUtf8(remark);
            sink.setInt(remarkAt, sink.size() - remarkAt - 4);
        }
        sink.putInt(fields.bytes());
        sink.put(fields);
    }

    private static void checkFields(byte[] header, int from, int maxFields) throws MalformedFrameException {
        int count = 0;
        for (int at = from; at < header.length; count++) {
            if (count == maxFields) throw new MalformedFrameException("more than " + maxFields + " header fields");
            if (header.length - at < 2) throw new MalformedFrameException("a field name is truncated at byte " + at);
            int nameLength = shortAt(header, at);
            if (nameLength < 0 || nameLength > header.length - at - 2)
                throw new MalformedFrameException("invalid field name length " + nameLength + " at byte " + at);
            int valueLengthAt = at + 2 + nameLength;
            at = valueLengthAt + 4 + lengthAt(header, valueLengthAt, "field value");
        }
    }

    /// Reads a 32-bit length, and checks that at least that many bytes follow it.
    private static int lengthAt(byte[] header, int at, String what) throws MalformedFrameException {
        if (header.length - at < 4)
            throw new MalformedFrameException("the header ends before the " + what + " at " + at);
        int length = intAt(header, at);
        if (length < 0 || length > header.length - at - 4)
            throw new MalformedFrameException("invalid " + what + " length " + length + " at byte " + at
                    + "; the header length is " + header.length);
        return length;
    }

    private static @Nullable String remark(byte[] header, int at, int length) {
        return length == 0 ? null : new String(header, at, length, StandardCharsets.UTF_8);
    }

    private static int shortAt(byte[] header, int at) {
        return (short) ((header[at] & 0xff) << 8 | (header[at + 1] & 0xff));
    }

    private static int intAt(byte[] header, int at) {
        return shortAt(header, at) << 16 | (shortAt(header, at + 2) & 0xffff);
    }
}
