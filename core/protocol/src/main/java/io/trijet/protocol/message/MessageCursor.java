// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.message;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Reads consecutive stored messages, in the layout of `MessageCodec`. It trusts the bytes. Owned by its caller.
///
/// Every replica reads every message, so a cursor is reused and allocates nothing. It copies the fields before the body
/// (the header) and after it (the trailer) to arrays, which are faster to read than a `MemorySegment`.
public final class MessageCursor {
    /// The size of a header with two IPv6 addresses, including the body's length.
    private static final int LONGEST_HEADER = 112;
    /// The size of the longest topic and properties that their length fields can describe, including those fields.
    private static final int LONGEST_TRAILER = 2 * (Short.BYTES + Short.MAX_VALUE);

    private final ByteBuffer header = ByteBuffer.allocate(LONGEST_HEADER);
    private final TagAndKeys tagAndKeys = new TagAndKeys();
    private byte[] trailer = new byte[0];
    private MemorySegment messages = MemorySegment.NULL;
    private long start;
    private long totalBytes;
    private int at;
    private int storedBytes;
    private int sysFlag;

    // Indexes in the header.
    private int storeTimestampAt;
    private int bodyLengthAt;

    // Indexes in the trailer.
    private int topicAt;
    private int topicEnd;
    private int propertiesAt;
    private int propertiesEnd;

    /// Positions the cursor before the first of the messages in the `length` bytes at `from`.
    public void begin(MemorySegment stored, long from, long length) {
        messages = stored;
        start = from;
        totalBytes = length;
        at = 0;
        storedBytes = 0;
    }

    /// Moves to the first or next message. If there is none, returns false and stops referring to the messages.
    public boolean next() {
        at += storedBytes;
        if (at >= totalBytes) {
            begin(MemorySegment.NULL, 0, 0);
            return false;
        }
        readHeader();
        readTrailer();
        return true;
    }

    private void readHeader() {
        int length = (int) Math.min(LONGEST_HEADER, totalBytes - at);
        MemorySegment.copy(messages, ValueLayout.JAVA_BYTE, start + at, header.array(), 0, length);
        storedBytes = header.getInt(0);
        sysFlag = header.getInt(MessageCodec.SYS_FLAG);
        storeTimestampAt = MessageCodec.BORN_HOST + hostBytes(MessageSysFlag.BORN_HOST_IPV6);
        bodyLengthAt = storeTimestampAt + 8 + hostBytes(MessageSysFlag.STORE_HOST_IPV6) + 12;
    }

    private int hostBytes(int ipv6Flag) {
        return MessageCodec.ipBytes(sysFlag, ipv6Flag) + 4;
    }

    private void readTrailer() {
        int bodyEnd = bodyLengthAt + 4 + header.getInt(bodyLengthAt);
        int length = Math.min(storedBytes - bodyEnd, LONGEST_TRAILER);
        if (trailer.length < length) trailer = new byte[length];
        MemorySegment.copy(messages, ValueLayout.JAVA_BYTE, start + at + bodyEnd, trailer, 0, length);
        boolean isV2 = header.getInt(MessageCodec.MAGIC) == MessageCodec.MAGIC_V2;
        topicAt = isV2 ? 2 : 1;
        topicEnd = topicAt + (isV2 ? lengthAt(0) : trailer[0]);
        propertiesAt = topicEnd + 2;
        propertiesEnd = propertiesAt + lengthAt(topicEnd);
        assert propertiesEnd <= length : "properties end at " + propertiesEnd + " in a trailer of " + length;
        tagAndKeys.locate(trailer, propertiesAt, propertiesEnd);
    }

    private int lengthAt(int index) {
        return Byte.toUnsignedInt(trailer[index]) << 8 | Byte.toUnsignedInt(trailer[index + 1]);
    }

    /// Returns the byte index at which the current message starts, relative to the first message.
    public int at() {
        return at;
    }

    public int storedBytes() {
        return storedBytes;
    }

    public int bodyBytes() {
        return header.getInt(bodyLengthAt);
    }

    public int sysFlag() {
        return sysFlag;
    }

    public int queueId() {
        return header.getInt(MessageCodec.QUEUE_ID);
    }

    public long queueOffset() {
        return header.getLong(MessageCodec.QUEUE_OFFSET);
    }

    public long storeTimestamp() {
        return header.getLong(storeTimestampAt);
    }

    public long preparedTransactionOffset() {
        return header.getLong(bodyLengthAt - 8);
    }

    /// Returns a copy of the topic's name in UTF-8.
    public byte[] encodedTopic() {
        return Arrays.copyOfRange(trailer, topicAt, topicEnd);
    }

    public boolean hasTopic(byte[] encoded) {
        return Arrays.equals(trailer, topicAt, topicEnd, encoded, 0, encoded.length);
    }

    /// Returns the hash code of the topic's name.
    public int topicHash() {
        return (int) TagHash.of(trailer, topicAt, topicEnd);
    }

    /// Returns a copy of the properties.
    public MessageProperties properties() {
        return MessageProperties.ofEncoded(Arrays.copyOfRange(trailer, propertiesAt, propertiesEnd));
    }

    /// Returns a view of the current message's tag and keys, which is valid until the cursor moves.
    public TagAndKeys tagAndKeys() {
        return tagAndKeys;
    }
}
