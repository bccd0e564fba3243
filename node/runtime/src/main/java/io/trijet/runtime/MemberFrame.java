// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.netty.buffer.ByteBuf;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/// Encoding of one message on a member connection, after the handshake.
///
/// ```
///  0        4            8                9
///  ├ length ┼─ CRC-32C ──┼ channel length ┼ channel ┼ message
/// ```
///
/// `length` counts what follows it. The checksum covers the direction's seed, the number of the frame on this
/// connection (which is not sent) and everything after the checksum, so damaged, lost, repeated and
/// misdirected frames are detected.
final class MemberFrame {
    static final int LENGTH_BYTES = 4;
    static final int CHECKSUM_BYTES = 4;
    static final int MAX_CHANNEL_BYTES = 127;

    private MemberFrame() {}

    /// Returns the frame size for a message of `messageBytes` on the given channel.
    static long size(byte[] channel, long messageBytes) {
        return LENGTH_BYTES + CHECKSUM_BYTES + 1 + channel.length + messageBytes;
    }

    static void write(ByteBuf target, Checksums checksums, byte[] channel, MemorySegment head, MemorySegment body) {
        int start = target.writerIndex();
        int size = (int) size(channel, head.byteSize() + body.byteSize());
        target.writeInt(size - LENGTH_BYTES);
        target.writeInt(0);
        target.writeByte(channel.length).writeBytes(channel);
        SegmentCopy.append(target, head, 0, (int) head.byteSize());
        SegmentCopy.append(target, body, 0, (int) body.byteSize());
        int covered = start + LENGTH_BYTES + CHECKSUM_BYTES;
        target.setInt(start + LENGTH_BYTES, checksums.next(target.internalNioBuffer(covered, start + size - covered)));
    }

    /// Decodes a frame, given without its length prefix. Throws if the checksum or the layout is invalid.
    static Received read(ByteBuf frame, Checksums checksums) throws BadFrameException {
        if (frame.readableBytes() < CHECKSUM_BYTES + 1) throw new BadFrameException("too short to be a frame");
        int start = frame.readerIndex();
        int covered = start + CHECKSUM_BYTES;
        int length = frame.writerIndex() - covered;
        var view = frame.nioBuffer(covered, length);
        if (frame.getInt(start) != checksums.next(view)) {
            throw new BadFrameException("checksum mismatch: a frame was corrupted in transit, lost or duplicated");
        }
        int channelLength = frame.getUnsignedByte(covered);
        int message = covered + 1 + channelLength;
        if (message > frame.writerIndex())
            throw new BadFrameException("the channel name extends past the end of the frame");
        var channel = frame.toString(covered + 1, channelLength, StandardCharsets.UTF_8);
        int messageBytes = frame.writerIndex() - message;
        return new Received(channel, MemorySegment.ofBuffer(view.position(view.limit() - messageBytes)));
    }

    /// A received message and its channel. The bytes are valid only as long as the frame's buffer is.
    record Received(String channel, MemorySegment message) {}

    /// Thrown if the stream is damaged: the connection cannot continue.
    static final class BadFrameException extends Exception {
        private static final long serialVersionUID = 1;

        BadFrameException(String why) {
            super(why);
        }
    }

    /// Computes the checksums of consecutive frames in one direction of a connection. Owned by the connection's
    /// loop.
    static final class Checksums {
        private final CRC32C crc = new CRC32C();
        private final ByteBuffer prefix = ByteBuffer.allocate(2 * Long.BYTES);
        private final long seed;
        private long frames;

        Checksums(long seed) {
            this.seed = seed;
        }

        private int next(ByteBuffer bytes) {
            crc.reset();
            crc.update(prefix.clear().putLong(seed).putLong(frames++).flip());
            crc.update(bytes);
            return (int) crc.getValue();
        }
    }
}
