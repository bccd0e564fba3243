// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.message;

import static io.trijet.protocol.message.WireLayouts.BYTE;
import static io.trijet.protocol.message.WireLayouts.INT;
import static io.trijet.protocol.message.WireLayouts.LONG;
import static io.trijet.protocol.message.WireLayouts.SHORT;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;

/// Encodes and decodes stored messages; consumers receive the same bytes (RocketMQ: `MessageDecoder`).
///
/// ```
///  0       4       8      12        16     20            28               36        40              48
///  ├ size ─┼ magic ┼ CRC ─┼ queueId ┼ flag ┼ queueOffset ┼ physicalOffset┼ sysFlag ┼ bornTimestamp ┤
///  48 (IPv4; 12 more bytes for each IPv6 address)
///  ├ bornHost 4+4 ┼ storeTimestamp 8 ┼ storeHost 4+4 ┼ reconsumeTimes 4 ┼ preparedOffset 8 ┤
///  ├ bodyLength 4 ┼ body ┼ topicLength 1 (2 in v2) ┼ topic ┼ propertiesLength 2 ┼ properties ┤
/// ```
///
/// Methods that read single fields trust the bytes, since the log checks its records; `decode` does not.
public final class MessageCodec {
    private static final int MAGIC_V1 = 0xDAA320A7;
    static final int MAGIC_V2 = 0xDAA320AB;
    private static final int MAX_TOPIC_V1 = Byte.MAX_VALUE;

    static final int MAGIC = 4;
    private static final int CRC = 8;
    static final int QUEUE_ID = 12;
    private static final int FLAG = 16;
    static final int QUEUE_OFFSET = 20;
    private static final int PHYSICAL_OFFSET = 28;
    static final int SYS_FLAG = 36;
    private static final int BORN_TIMESTAMP = 40;
    static final int BORN_HOST = 48;
    /// The size of a message without its two IP addresses, its topic and topic length, its body and its properties.
    private static final int FIXED_BYTES = 82;

    private MessageCodec() {}

    /// Returns the encoded size of a message in bytes.
    public static int size(MessageDraft message, WireHost storeHost) {
        int topicBytes = message.topic().length();
        return FIXED_BYTES
                + message.bornHost().ipBytes()
                + storeHost.ipBytes()
                + (topicBytes > MAX_TOPIC_V1 ? 2 : 1)
                + topicBytes
                + (int) message.body().byteSize()
                + message.properties().encodedBytes();
    }

    /// Writes the message at `at` and returns the position after it. The topic must be ASCII, as valid names are.
    public static long encode(MemorySegment target, long at, MessageDraft message, MessagePlacement placement) {
        var buffer = target.asSlice(at, size(message, placement.storeHost())).asByteBuffer();
        encode(buffer, message, placement);
        return at + buffer.position();
    }

    /// Writes the message at the buffer's position, and advances the position. A `ByteBuffer` is used because it is
    /// several times faster than a `MemorySegment` before JIT warm-up, and encoding a batch blocks the event loop.
    public static void encode(ByteBuffer target, MessageDraft message, MessagePlacement placement) {
        encode(
                target,
                message,
                placement.queueOffset(),
                placement.physicalOffset(),
                placement.storeTimestamp(),
                placement.storeHost());
    }

    /// Writes the message at the buffer's position, given the parts of its `MessagePlacement`.
    public static void encode(
            ByteBuffer target,
            MessageDraft message,
            long queueOffset,
            long physicalOffset,
            long storeTimestamp,
            WireHost storeHost) {
        assert message.properties().encodedBytes() <= MessageProperties.MAX_BYTES : "properties too long";
        int at = target.position();
        int size = size(message, storeHost);
        var body = message.body().asByteBuffer();
        target.putInt(size).putInt(message.topic().length() > MAX_TOPIC_V1 ? MAGIC_V2 : MAGIC_V1);
        target.putInt(crcOf(body)).putInt(message.queueId()).putInt(message.flag());
        target.putLong(queueOffset).putLong(physicalOffset);
        target.putInt(sysFlag(message, storeHost)).putLong(message.bornTimestamp());
        message.bornHost().writeTo(target);
        target.putLong(storeTimestamp);
        storeHost.writeTo(target);
        target.putInt(message.reconsumeTimes()).putLong(message.preparedTransactionOffset());
        target.putInt(body.limit()).put(body.rewind());
        writeTopic(target, message.topic());
        target.putShort((short) message.properties().encodedBytes());
        message.properties().writeTo(target);
        assert target.position() == at + size : "wrote " + (target.position() - at) + " bytes of " + size;
    }

    /// Sets the offsets and the store time of the encoded message at `at`, and returns its size.
    public static int place(ByteBuffer messages, int at, long queueOffset, long physicalOffset, long storeTimestamp) {
        int bornIpBytes = ipBytes(messages.getInt(at + SYS_FLAG), MessageSysFlag.BORN_HOST_IPV6);
        messages.putLong(at + QUEUE_OFFSET, queueOffset).putLong(at + PHYSICAL_OFFSET, physicalOffset);
        messages.putLong(at + BORN_HOST + bornIpBytes + 4, storeTimestamp);
        return messages.getInt(at);
    }

    private static void writeTopic(ByteBuffer target, String topic) {
        if (topic.length() > MAX_TOPIC_V1) target.putShort((short) topic.length());
        else target.put((byte) topic.length());
        for (int i = 0; i < topic.length(); i++) {
            assert topic.charAt(i) < 0x80 : "topic is not ASCII: " + topic;
            target.put((byte) topic.charAt(i));
        }
    }

    private static int sysFlag(MessageDraft message, WireHost storeHost) {
        int flags = message.sysFlag() & ~(MessageSysFlag.BORN_HOST_IPV6 | MessageSysFlag.STORE_HOST_IPV6);
        if (message.bornHost().isIpv6()) flags |= MessageSysFlag.BORN_HOST_IPV6;
        if (storeHost.isIpv6()) flags |= MessageSysFlag.STORE_HOST_IPV6;
        return flags;
    }

    private static int crcOf(ByteBuffer body) {
        if (!body.hasRemaining()) return 0;
        var crc = new CRC32();
        crc.update(body);
        return (int) crc.getValue() & Integer.MAX_VALUE;
    }

    // ---- single fields of a message at `at`

    /// Returns the size of the whole message in bytes.
    public static int storedBytes(MemorySegment bytes, long at) {
        return bytes.get(INT, at);
    }

    public static int queueId(MemorySegment bytes, long at) {
        return bytes.get(INT, at + QUEUE_ID);
    }

    public static long queueOffset(MemorySegment bytes, long at) {
        return bytes.get(LONG, at + QUEUE_OFFSET);
    }

    public static long physicalOffset(MemorySegment bytes, long at) {
        return bytes.get(LONG, at + PHYSICAL_OFFSET);
    }

    public static int sysFlag(MemorySegment bytes, long at) {
        return bytes.get(INT, at + SYS_FLAG);
    }

    public static long bornTimestamp(MemorySegment bytes, long at) {
        return bytes.get(LONG, at + BORN_TIMESTAMP);
    }

    public static long storeTimestamp(MemorySegment bytes, long at) {
        return bytes.get(LONG, storeTimestampAt(bytes, at));
    }

    public static WireHost bornHost(MemorySegment bytes, long at) {
        return readHost(bytes, at + BORN_HOST, bornIpBytes(bytes, at));
    }

    public static WireHost storeHost(MemorySegment bytes, long at) {
        return readHost(bytes, storeTimestampAt(bytes, at) + 8, storeIpBytes(bytes, at));
    }

    public static int reconsumeTimes(MemorySegment bytes, long at) {
        return bytes.get(INT, bodyLengthAt(bytes, at) - 12);
    }

    /// Increases the reconsume count in a copy of the message.
    public static void addReconsumeTimes(MemorySegment copy, long at, int times) {
        copy.set(INT, bodyLengthAt(copy, at) - 12, reconsumeTimes(copy, at) + times);
    }

    /// Returns the log position or physical offset of the message from which this one was derived, or 0 if there is
    /// none. For a transactional message, that is its half message. For a delayed message, it is the original that
    /// was stored until the delivery time.
    public static long preparedTransactionOffset(MemorySegment bytes, long at) {
        return bytes.get(LONG, bodyLengthAt(bytes, at) - 8);
    }

    public static MemorySegment body(MemorySegment bytes, long at) {
        long lengthAt = bodyLengthAt(bytes, at);
        return bytes.asSlice(lengthAt + 4, bytes.get(INT, lengthAt));
    }

    public static String topic(MemorySegment bytes, long at) {
        long lengthAt = topicLengthAt(bytes, at);
        var topic = new byte[topicBytes(bytes, at, lengthAt)];
        MemorySegment.copy(
                bytes, ValueLayout.JAVA_BYTE, lengthAt + topicLengthBytes(bytes, at), topic, 0, topic.length);
        return new String(topic, StandardCharsets.UTF_8);
    }

    /// Returns whether the message has this topic, without creating a string.
    public static boolean hasTopic(MemorySegment bytes, long at, String topic) {
        long lengthAt = topicLengthAt(bytes, at);
        if (topicBytes(bytes, at, lengthAt) != topic.length()) return false;
        long topicAt = lengthAt + topicLengthBytes(bytes, at);
        for (int i = 0; i < topic.length(); i++) if (bytes.get(BYTE, topicAt + i) != topic.charAt(i)) return false;
        return true;
    }

    public static MessageProperties properties(MemorySegment bytes, long at) {
        long lengthAt = propertiesLengthAt(bytes, at);
        return MessageProperties.ofEncoded(bytes.asSlice(lengthAt + 2, bytes.get(SHORT, lengthAt)));
    }

    // ---- whole messages

    /// Decodes the message at `at` and checks every length.
    public static StoredMessage decode(MemorySegment bytes, long at) {
        check(bytes, at);
        return new StoredMessage(
                topic(bytes, at),
                queueId(bytes, at),
                queueOffset(bytes, at),
                physicalOffset(bytes, at),
                bytes.get(INT, at + FLAG),
                sysFlag(bytes, at),
                bornTimestamp(bytes, at),
                bornHost(bytes, at),
                storeTimestamp(bytes, at),
                storeHost(bytes, at),
                reconsumeTimes(bytes, at),
                preparedTransactionOffset(bytes, at),
                bytes.get(INT, at + CRC),
                body(bytes, at),
                properties(bytes, at),
                storedBytes(bytes, at));
    }

    /// Decodes consecutive messages, as in a pull response.
    public static List<StoredMessage> decodeAll(MemorySegment bytes) {
        var messages = new ArrayList<StoredMessage>();
        for (long at = 0; at < bytes.byteSize(); ) {
            var message = decode(bytes, at);
            messages.add(message);
            at += message.storedBytes();
        }
        return messages;
    }

    /// Throws unless there is a whole message at `at` with consistent lengths.
    public static void check(MemorySegment bytes, long at) {
        long available = bytes.byteSize() - at;
        if (at < 0 || available < FIXED_BYTES) throw malformed(at, "only " + available + " bytes are left");
        long size = bytes.get(INT, at);
        if (size < FIXED_BYTES || size > available)
            throw malformed(at, "invalid size " + size + "; bytes available: " + available);
        int magic = bytes.get(INT, at + MAGIC);
        if (magic != MAGIC_V1 && magic != MAGIC_V2) throw malformed(at, "magic " + Integer.toHexString(magic));
        long end = at + size;
        long lengthAt = checkedLengthAt(bodyLengthAt(bytes, at), 4, end, at);
        lengthAt += 4 + checkedLength(bytes.get(INT, lengthAt), end, at);
        checkPort(bytes.get(INT, at + BORN_HOST + bornIpBytes(bytes, at)), at);
        checkPort(bytes.get(INT, storeTimestampAt(bytes, at) + 8 + storeIpBytes(bytes, at)), at);
        checkedLengthAt(lengthAt, topicLengthBytes(bytes, at), end, at);
        lengthAt += topicLengthBytes(bytes, at) + checkedLength(topicBytes(bytes, at, lengthAt), end, at);
        checkedLengthAt(lengthAt, 2, end, at);
        lengthAt += 2 + checkedLength(bytes.get(SHORT, lengthAt), end, at);
        if (lengthAt != end) throw malformed(at, "its fields end at " + lengthAt + " instead of " + end);
    }

    private static void checkPort(int port, long at) {
        if (port < 0 || port > WireHost.MAX_PORT) throw malformed(at, "port " + port);
    }

    private static long checkedLengthAt(long lengthAt, int lengthBytes, long end, long at) {
        if (lengthAt + lengthBytes > end) throw malformed(at, "a length field lies past its end");
        return lengthAt;
    }

    private static long checkedLength(long length, long end, long at) {
        if (length < 0 || length > end - at) throw malformed(at, "invalid field length of " + length + " bytes");
        return length;
    }

    private static MalformedMessageException malformed(long at, String reason) {
        return new MalformedMessageException("malformed message at byte " + at + ": " + reason);
    }

    // ---- offsets of the parts

    private static int bornIpBytes(MemorySegment bytes, long at) {
        return ipBytes(sysFlag(bytes, at), MessageSysFlag.BORN_HOST_IPV6);
    }

    private static int storeIpBytes(MemorySegment bytes, long at) {
        return ipBytes(sysFlag(bytes, at), MessageSysFlag.STORE_HOST_IPV6);
    }

    static int ipBytes(int sysFlag, int ipv6Flag) {
        return (sysFlag & ipv6Flag) != 0 ? WireHost.IPV6_BYTES : WireHost.IPV4_BYTES;
    }

    private static long storeTimestampAt(MemorySegment bytes, long at) {
        return at + BORN_HOST + bornIpBytes(bytes, at) + 4;
    }

    private static long bodyLengthAt(MemorySegment bytes, long at) {
        return storeTimestampAt(bytes, at) + 8 + storeIpBytes(bytes, at) + 4 + 12;
    }

    private static long topicLengthAt(MemorySegment bytes, long at) {
        long lengthAt = bodyLengthAt(bytes, at);
        return lengthAt + 4 + bytes.get(INT, lengthAt);
    }

    private static int topicLengthBytes(MemorySegment bytes, long at) {
        return bytes.get(INT, at + MAGIC) == MAGIC_V2 ? 2 : 1;
    }

    private static int topicBytes(MemorySegment bytes, long at, long lengthAt) {
        return topicLengthBytes(bytes, at) == 2 ? bytes.get(SHORT, lengthAt) : bytes.get(BYTE, lengthAt);
    }

    private static long propertiesLengthAt(MemorySegment bytes, long at) {
        long lengthAt = topicLengthAt(bytes, at);
        return lengthAt + topicLengthBytes(bytes, at) + topicBytes(bytes, at, lengthAt);
    }

    private static WireHost readHost(MemorySegment bytes, long at, int ipBytes) {
        var ip = new byte[ipBytes];
        MemorySegment.copy(bytes, ValueLayout.JAVA_BYTE, at, ip, 0, ipBytes);
        return new WireHost(ip, bytes.get(INT, at + ipBytes));
    }
}
