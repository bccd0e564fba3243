// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.message;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;

/// Reads consecutive stored messages, in the layout of `MessageCodec`. It trusts the bytes.
///
/// A batch is indexed without yielding, so this locates a message's parts once instead of once for each field.
public final class MessageCursor {
    private final ByteBuffer bytes;
    private int at;
    private int storedBytes;
    private int sysFlag;
    private int storeTimestampAt;
    private int bodyLengthAt;
    private int topicAt;
    private int topicBytes;

    public MessageCursor(MemorySegment messages) {
        bytes = messages.asByteBuffer();
    }

    /// Moves to the first or next message. Returns false if there is none.
    public boolean next() {
        at += storedBytes;
        if (at >= bytes.limit()) return false;
        storedBytes = bytes.getInt(at);
        sysFlag = bytes.getInt(at + MessageCodec.SYS_FLAG);
        storeTimestampAt = at + MessageCodec.BORN_HOST + hostBytes(MessageSysFlag.BORN_HOST_IPV6);
        bodyLengthAt = storeTimestampAt + 8 + hostBytes(MessageSysFlag.STORE_HOST_IPV6) + 12;
        int topicLengthAt = bodyLengthAt + 4 + bytes.getInt(bodyLengthAt);
        boolean isV2 = bytes.getInt(at + MessageCodec.MAGIC) == MessageCodec.MAGIC_V2;
        topicBytes = isV2 ? bytes.getShort(topicLengthAt) : bytes.get(topicLengthAt);
        topicAt = topicLengthAt + (isV2 ? 2 : 1);
        return true;
    }

    private int hostBytes(int ipv6Flag) {
        return MessageCodec.ipBytes(sysFlag, ipv6Flag) + 4;
    }

    /// Returns the byte index at which the current message starts.
    public int at() {
        return at;
    }

    public int storedBytes() {
        return storedBytes;
    }

    public int sysFlag() {
        return sysFlag;
    }

    public int queueId() {
        return bytes.getInt(at + MessageCodec.QUEUE_ID);
    }

    public long queueOffset() {
        return bytes.getLong(at + MessageCodec.QUEUE_OFFSET);
    }

    public long storeTimestamp() {
        return bytes.getLong(storeTimestampAt);
    }

    public long preparedTransactionOffset() {
        return bytes.getLong(bodyLengthAt - 8);
    }

    /// Returns the topic's name in UTF-8.
    public byte[] encodedTopic() {
        return copy(topicAt, topicBytes);
    }

    public MessageProperties properties() {
        int lengthAt = topicAt + topicBytes;
        return MessageProperties.ofEncoded(copy(lengthAt + 2, bytes.getShort(lengthAt)));
    }

    private byte[] copy(int from, int length) {
        var copy = new byte[length];
        bytes.get(from, copy);
        return copy;
    }
}
