// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.trijet.runtime.MemberFrame.BadFrameException;
import io.trijet.runtime.MemberFrame.Checksums;
import io.trijet.runtime.buffer.BufferPool;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class MemberFrameTest {
    private static final long SEED = 42;

    private static MemorySegment bytes(String text) {
        return MemorySegment.ofArray(text.getBytes(StandardCharsets.UTF_8));
    }

    private static ByteBuf frame(Checksums checksums, String head, String body) {
        var buffer = Unpooled.buffer();
        MemberFrame.write(buffer, checksums, "broker-a".getBytes(StandardCharsets.UTF_8), bytes(head), bytes(body));
        assertThat(buffer.readInt()).isEqualTo(buffer.readableBytes());
        return buffer;
    }

    @Test
    void head_and_body_arrive_as_one_message_of_their_channel() throws Exception {
        var received = MemberFrame.read(frame(new Checksums(SEED), "head,", "body"), new Checksums(SEED));
        assertThat(received.channel()).isEqualTo("broker-a");
        assertThat(received.message().toArray(ValueLayout.JAVA_BYTE)).asString().isEqualTo("head,body");
    }

    @Test
    void frames_from_any_kind_of_memory_have_the_documented_bytes() throws Exception {
        var random = new Random(SEED);
        var sending = new Checksums(SEED);
        var receiving = new Checksums(SEED);
        var stream = BufferPool.ALLOCATOR.ioBuffer(1);
        for (int number = 0; number < 300; number++) {
            var head = anySlice(random);
            var body = anySlice(random);
            var message = ChannelReceivers.copyOf(head, body).toArray(ValueLayout.JAVA_BYTE);
            MemberFrame.write(stream, sending, new byte[] {'c'}, head, body);
            assertThat(ByteBufUtil.getBytes(stream)).isEqualTo(plainFrame(number, message));
            var received = MemberFrame.read(stream.readSlice(stream.readInt()), receiving);
            assertThat(received.message().toArray(ValueLayout.JAVA_BYTE)).isEqualTo(message);
        }
        stream.release();
    }

    private static MemorySegment anySlice(Random random) {
        var content = new byte[40];
        random.nextBytes(content);
        var whole = random.nextBoolean()
                ? MemorySegment.ofArray(content)
                : Arena.ofAuto().allocateFrom(ValueLayout.JAVA_BYTE, content);
        var slice = whole.asSlice(random.nextInt(20), random.nextInt(20));
        return random.nextBoolean() ? slice : slice.asReadOnly();
    }

    private static byte[] plainFrame(long number, byte[] message) {
        byte[] channel = {1, 'c'};
        var crc = new CRC32C();
        crc.update(ByteBuffer.allocate(16).putLong(SEED).putLong(number).array());
        crc.update(channel);
        crc.update(message);
        return ByteBuffer.allocate(10 + message.length)
                .putInt(6 + message.length)
                .putInt((int) crc.getValue())
                .put(channel)
                .put(message)
                .array();
    }

    @Test
    void every_flipped_bit_is_noticed() {
        var length = frame(new Checksums(SEED), "head", "body").readableBytes();
        for (int bit = 0; bit < length * 8; bit++) {
            var damaged = frame(new Checksums(SEED), "head", "body");
            int at = damaged.readerIndex() + bit / 8;
            damaged.setByte(at, damaged.getByte(at) ^ 1 << bit % 8);
            assertThatThrownBy(() -> MemberFrame.read(damaged, new Checksums(SEED)))
                    .isInstanceOf(BadFrameException.class);
        }
    }

    @Test
    void a_repeated_a_lost_and_a_foreign_frame_are_noticed() throws Exception {
        var sending = new Checksums(SEED);
        var first = frame(sending, "1", "");
        var second = frame(sending, "2", "");
        var receiving = new Checksums(SEED);
        MemberFrame.read(first.slice(), receiving);
        assertThatThrownBy(() -> MemberFrame.read(first, receiving)).isInstanceOf(BadFrameException.class);
        assertThatThrownBy(() -> MemberFrame.read(second, new Checksums(SEED))).isInstanceOf(BadFrameException.class);
        assertThatThrownBy(() -> MemberFrame.read(frame(new Checksums(SEED), "1", ""), new Checksums(SEED + 1)))
                .isInstanceOf(BadFrameException.class);
    }

    @Test
    void a_frame_too_short_for_its_parts_is_noticed() {
        assertThatThrownBy(() -> MemberFrame.read(Unpooled.wrappedBuffer(new byte[4]), new Checksums(SEED)))
                .hasMessageContaining("too short");
    }
}
