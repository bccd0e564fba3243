// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.message;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// A batch: several messages in one body (RocketMQ: `MessageDecoder.encodeMessages`).
///
/// ```
///  0       4         8       12     16          20
///  ├ size ─┼ magic 0 ┼ CRC 0 ┼ flag ┼ bodyLength ┼ body ┼ propertiesLength 2 ┼ properties ┤  repeated
/// ```
public final class BatchBody {
    private static final int FIXED_BYTES = 22;

    private BatchBody() {}

    /// One message of a batch. `body` is a view of the batch.
    public record Part(int flag, MemorySegment body, MessageProperties properties) {}

    /// Splits a batch of at most `maxMessages`. Checks every length; no bytes may be left over.
    public static List<Part> split(MemorySegment batch, int maxMessages) {
        var parts = new ArrayList<Part>();
        var buffer = batch.asByteBuffer();
        for (int at = 0; at < batch.byteSize(); ) {
            if (parts.size() == maxMessages) throw malformed(at, "more than " + maxMessages + " messages");
            int available = buffer.limit() - at;
            int size = available < FIXED_BYTES ? available : buffer.getInt(at);
            if (size < FIXED_BYTES || size > available)
                throw malformed(at, "invalid size " + size + " with " + available + " bytes left");
            parts.add(readPart(batch, buffer, at, size));
            at += size;
        }
        if (parts.isEmpty()) throw malformed(0, "no message");
        return parts;
    }

    private static Part readPart(MemorySegment batch, ByteBuffer buffer, int at, int size) {
        int bodyBytes = buffer.getInt(at + 16);
        if (bodyBytes < 0 || bodyBytes > size - FIXED_BYTES)
            throw malformed(at, "invalid body length of " + bodyBytes + " bytes");
        int propertiesAt = at + 20 + bodyBytes;
        int propertiesBytes = buffer.getShort(propertiesAt);
        if (propertiesBytes != size - FIXED_BYTES - bodyBytes)
            throw malformed(
                    at, "invalid properties length of " + propertiesBytes + " bytes in a message of size " + size);
        var properties = new byte[propertiesBytes];
        buffer.get(propertiesAt + 2, properties);
        return new Part(
                buffer.getInt(at + 12), batch.asSlice(at + 20, bodyBytes), MessageProperties.ofEncoded(properties));
    }

    /// Returns the encoded size of a batch in bytes.
    public static long size(List<Part> parts) {
        long size = 0;
        for (var part : parts)
            size += FIXED_BYTES + part.body().byteSize() + part.properties().encodedBytes();
        return size;
    }

    public static MemorySegment encode(List<Part> parts) {
        var batch = ByteBuffer.allocate(Math.toIntExact(size(parts)));
        for (var part : parts) {
            int bodyBytes = (int) part.body().byteSize();
            int propertiesBytes = part.properties().encodedBytes();
            batch.putInt(FIXED_BYTES + bodyBytes + propertiesBytes)
                    .putInt(0)
                    .putInt(0)
                    .putInt(part.flag());
            batch.putInt(bodyBytes).put(part.body().asByteBuffer());
            batch.putShort((short) propertiesBytes);
            part.properties().writeTo(batch);
        }
        return MemorySegment.ofArray(batch.array());
    }

    private static MalformedMessageException malformed(long at, String reason) {
        return new MalformedMessageException("malformed message batch at byte " + at + ": " + reason);
    }
}
