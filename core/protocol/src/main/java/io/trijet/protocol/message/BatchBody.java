// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.message;

import static io.trijet.protocol.message.WireLayouts.INT;
import static io.trijet.protocol.message.WireLayouts.SHORT;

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
        var batch = MemorySegment.ofArray(new byte[Math.toIntExact(size(parts))]);
        long at = 0;
        for (var part : parts) {
            long bodyBytes = part.body().byteSize();
            var properties = part.properties().encoded();
            batch.set(INT, at, (int) (FIXED_BYTES + bodyBytes + properties.length));
            batch.set(INT, at + 12, part.flag());
            batch.set(INT, at + 16, (int) bodyBytes);
            MemorySegment.copy(part.body(), 0, batch, at + 20, bodyBytes);
            at += 20 + bodyBytes;
            batch.set(SHORT, at, (short) properties.length);
            MemorySegment.copy(MemorySegment.ofArray(properties), 0, batch, at + 2, properties.length);
            at += 2 + properties.length;
        }
        return batch;
    }

    private static MalformedMessageException malformed(long at, String reason) {
        return new MalformedMessageException("malformed message batch at byte " + at + ": " + reason);
    }
}
