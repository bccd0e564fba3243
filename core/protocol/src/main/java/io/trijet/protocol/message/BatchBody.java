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
        return new Reader(batch, maxMessages).next(Integer.MAX_VALUE, Long.MAX_VALUE);
    }

    /// Returns whether the batch has more than `maxCount` messages or `maxPropertiesBytes` of properties. It reads no
    /// further than that, and judges a malformed batch by the messages before the fault.
    public static boolean exceeds(MemorySegment batch, int maxCount, long maxPropertiesBytes) {
        var buffer = batch.asByteBuffer();
        long propertiesBytes = 0;
        for (int at = 0, count = 1; buffer.limit() - at >= FIXED_BYTES; count++) {
            int size = buffer.getInt(at);
            if (size < FIXED_BYTES || size > buffer.limit() - at) return false;
            propertiesBytes += (long) size - FIXED_BYTES - buffer.getInt(at + 16);
            if (count > maxCount || propertiesBytes > maxPropertiesBytes) return true;
            at += size;
        }
        return false;
    }

    /// Splits a batch in several steps, with the checks of `split`. Owned by one lane or thread.
    public static final class Reader {
        private final MemorySegment batch;
        private final int maxMessages;
        private int at;
        private int count;

        public Reader(MemorySegment batch, int maxMessages) {
            this.batch = batch;
            this.maxMessages = maxMessages;
        }

        public boolean hasNext() {
            return at < batch.byteSize();
        }

        /// Returns the next messages, until one of the two limits is reached.
        public List<Part> next(int maxCount, long maxPropertiesBytes) {
            var parts = new ArrayList<Part>();
            var buffer = batch.asByteBuffer();
            for (long bytes = 0; hasNext() && parts.size() < maxCount && bytes < maxPropertiesBytes; count++) {
                if (count == maxMessages) throw malformed(at, "more than " + maxMessages + " messages");
                int available = buffer.limit() - at;
                int size = available < FIXED_BYTES ? available : buffer.getInt(at);
                if (size < FIXED_BYTES || size > available)
                    throw malformed(at, "invalid size " + size + " with " + available + " bytes left");
                var part = readPart(batch, buffer, at, size);
                parts.add(part);
                bytes += part.properties().encodedBytes();
                at += size;
            }
            if (count == 0) throw malformed(0, "no message");
            return parts;
        }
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
