// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.Channel;
import io.trijet.config.RemotingLimits;
import io.trijet.environment.Address;
import io.trijet.environment.Clock;
import io.trijet.runtime.EventLoops;
import io.trijet.runtime.SystemClock;
import io.trijet.runtime.metrics.CountingMeter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/// A `GrpcTransport` on loopback with small limits, and a clock that the test moves.
final class TransportRig implements Clock, AutoCloseable {
    static final int MIB = 1 << 20;
    /// 4 MiB for admitted large requests, and 8 MiB for waiting ones.
    static final int UNFINISHED_BYTES = 16 * MIB;
    static final int OUTBOUND_BYTES = 8 * MIB;
    static final int CALLS = 300;

    final CountingMeter meter = new CountingMeter();
    /// The server's ends of the connections.
    final List<Channel> accepted = new CopyOnWriteArrayList<>();
    final GrpcTransport transport;
    private final AtomicLong nanos = new AtomicLong();
    private final EventLoops loops = new EventLoops(1, new SystemClock(), 100, _ -> {});
    private final List<Runnable> closers = new ArrayList<>();
    private int port;

    TransportRig(Duration idle) {
        var limits = new RemotingLimits(
                100,
                0,
                4 * MIB,
                UNFINISHED_BYTES,
                Duration.ofSeconds(30),
                idle,
                MIB,
                OUTBOUND_BYTES,
                Duration.ofSeconds(60),
                OUTBOUND_BYTES);
        var tls = new SharedPortTls(CompletableFuture::new, true, accepted::add);
        loops.failedRequests().countIn(meter);
        transport = new GrpcTransport(loops, tls, new GrpcLimits(limits, 2 * MIB, CALLS), this, meter);
    }

    void serve(BindableService service) throws IOException {
        Server server = transport
                .server(new Address("127.0.0.1", 0))
                .intercept(transport.boundary())
                .addService(RequestParser.install(service.bindService()))
                .build()
                .start();
        closers.add(server::shutdownNow);
        port = server.getPort();
    }

    ManagedChannel connect() {
        var channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .flowControlWindow(InboundGate.WINDOW_BYTES)
                .build();
        closers.add(channel::shutdownNow);
        return channel;
    }

    int port() {
        return port;
    }

    void pass(Duration time) {
        nanos.addAndGet(time.toNanos());
    }

    @Override
    public long nanos() {
        return nanos.get();
    }

    @Override
    public long wallMillis() {
        return 0;
    }

    @Override
    public void close() {
        closers.reversed().forEach(Runnable::run);
        loops.close();
    }
}
