// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SocketWriterTest {
    private static final int RESPONSES = 6;
    private static final int POOL_CHUNK_BYTES = 4 << 20;

    private final DefaultEventLoop loop = new DefaultEventLoop();
    private final PooledByteBufAllocator pool = new PooledByteBufAllocator(true);
    private final EmbeddedChannel channel = new EmbeddedChannel();

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
        var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }

    /// The limits on unread responses count their bytes. A buffer of just over half a chunk takes a whole one.
    @ParameterizedTest
    @ValueSource(ints = {1, SocketWriter.CHUNK, SocketWriter.CHUNK + 1, POOL_CHUNK_BYTES / 2 + 1})
    void unread_responses_arrive_whole_and_take_little_more_memory_than_their_bytes(int bytes) throws Exception {
        channel.config().setAllocator(pool);
        var response = new byte[bytes];
        new Random(bytes).nextBytes(response);
        var expected = new ByteArrayOutputStream();
        var writer = new SocketWriter(channel, new EventLoopPass(loop, new SystemClock(), new LongestTask()), loop);

        loop.submit(() -> {
                    for (int i = 0; i < RESPONSES; i++) {
                        writer.add(MemorySegment.ofArray(response));
                        expected.writeBytes(response);
                    }
                })
                .get();
        loop.submit(writer::writeAll).get();

        assertThat(pool.metric().usedDirectMemory()).isBetween(1L, (long) expected.size() + POOL_CHUNK_BYTES);
        assertThat(written()).isEqualTo(expected.toByteArray());
    }

    private byte[] written() throws IOException {
        var bytes = new ByteArrayOutputStream();
        for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
            part.readBytes(bytes, part.readableBytes());
            part.release();
        }
        return bytes.toByteArray();
    }

    @Test
    void a_task_that_fails_within_a_frame_closes_the_connection() throws Exception {
        var writer = new SocketWriter(channel, new EventLoopPass(loop, new SystemClock(), new LongestTask()), loop);
        writer.onLoop(() -> {
            writer.add(MemorySegment.ofArray(new byte[3]));
            throw new IllegalStateException("the rest of the frame cannot be read");
        });
        loop.submit(writer::writeAll).get();

        assertThat(channel.isOpen()).isFalse();
        assertThat(written()).isEmpty();
    }
}
