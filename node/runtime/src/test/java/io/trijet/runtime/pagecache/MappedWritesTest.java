// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.pagecache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.trijet.runtime.EventLoops;
import io.trijet.runtime.FileDisk;
import io.trijet.runtime.OnDisk;
import io.trijet.runtime.SocketWriter;
import io.trijet.runtime.SystemClock;
import io.trijet.runtime.metrics.CountingMeter;
import io.trijet.runtime.metrics.ServerMetric;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A response from a mapped file, whose pages are evicted before the client reads it.
final class MappedWritesTest {
    private static final int LAST_BYTE = 42;

    private final EventLoops loops = new EventLoops(1, new SystemClock(), 1, _ -> {});
    private final CountingMeter meter = new CountingMeter();
    private final byte[] content = new byte[32 << 20];
    private final CountDownLatch returned = new CountDownLatch(1);
    private Channel channel;
    private Socket client;
    private SocketWriter writer;

    @BeforeEach
    void respond(@TempDir(factory = OnDisk.class) Path directory) throws Exception {
        OnDisk.assumePageCache(directory);
        ColdReads.start(meter);
        connect();
        new Random(1).nextBytes(content);
        try (var file = FileDisk.at(directory).create("f", 0)) {
            file.write(0, MemorySegment.ofArray(content));
            file.fsync();
            var mapped = file.map(content.length, Arena.ofAuto());
            writer = loops.outbox(channel);
            channel.eventLoop()
                    .submit(() -> {
                        writer.addBorrowed(List.of(mapped), returned::countDown);
                        writer.add(MemorySegment.ofArray(new byte[] {LAST_BYTE}));
                        writer.writeAll();
                    })
                    .get();
            file.releaseCache(0, mapped);
        }
    }

    private void connect() throws Exception {
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            channel = new Bootstrap()
                    .group(loops.group())
                    .channel(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class)
                    .handler(new ChannelInboundHandlerAdapter())
                    .connect(server.getLocalSocketAddress())
                    .sync()
                    .channel();
            client = server.accept();
            client.setSoTimeout(20_000);
        }
    }

    @AfterEach
    void close() {
        loops.close();
    }

    @Test
    void io_threads_reload_an_evicted_mapping_and_later_writes_keep_their_order() throws Exception {
        try (var input = client.getInputStream()) {
            assertThat(channel.isWritable()).isFalse();
            assertThat(Arrays.mismatch(input.readNBytes(content.length), content))
                    .isEqualTo(-1);
            assertThat(input.read()).isEqualTo(LAST_BYTE);
            assertThat(returned.await(1, TimeUnit.MINUTES)).isTrue();
            assertThat(meter.count(ServerMetric.COLD_READ_CLIENT_NANOS)).isPositive();
            await().until(channel::isWritable);
        }
    }

    /// A client's requests are resumed by this event, but only if the writer has room too.
    @Test
    void the_channel_becomes_writable_only_when_little_is_queued() throws Exception {
        var queuedWhenWritable = new CompletableFuture<Long>();
        channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelWritabilityChanged(ChannelHandlerContext ctx) {
                if (channel.isWritable()) queuedWhenWritable.complete(writer.queuedBytes());
            }
        });
        channel.config().setWriteBufferWaterMark(new WriteBufferWaterMark(1 << 20, 4 << 20));
        try (var input = client.getInputStream()) {
            input.skipNBytes(content.length);
            assertThat(queuedWhenWritable.get(1, TimeUnit.MINUTES)).isLessThan(4 << 20);
        }
    }

    @Test
    void a_mapped_buffer_is_returned_when_the_client_disconnects() throws Exception {
        assertThat(returned.getCount()).isOne();
        client.close();
        assertThat(returned.await(1, TimeUnit.MINUTES)).isTrue();
    }
}
