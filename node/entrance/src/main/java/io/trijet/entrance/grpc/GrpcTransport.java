// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.grpc.Attributes;
import io.grpc.ServerInterceptor;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.util.concurrent.EventExecutor;
import io.trijet.environment.Address;
import io.trijet.environment.Clock;
import io.trijet.environment.Meter;
import io.trijet.runtime.EventLoops;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/// The lower half of the gRPC port: HTTP/2 on the node's event loops, with the limits in bytes and time, and with
/// exceptions confined to their call. It knows nothing of what the calls mean. Any thread.
public final class GrpcTransport {
    /// Clients ask for a sign of life every 5 minutes.
    private static final long SHORTEST_PING_SECONDS = 60;

    private final EventLoops loops;
    private final SharedPortTls tls;
    private final GrpcLimits limits;
    private final CallFaults faults;
    private final Map<EventExecutor, GrpcChannels> channels = new HashMap<>();

    public GrpcTransport(EventLoops loops, SharedPortTls tls, GrpcLimits limits, Clock clock, Meter meter) {
        this.loops = loops;
        this.tls = tls;
        this.limits = limits;
        faults = new CallFaults(fault -> loops.failedRequests().report("gRPC call", fault));
        for (var loop : loops.group()) {
            var ofLoop = new GrpcChannels(limits, clock, meter);
            channels.put(loop, ofLoop);
            var _ = new GuardedExecutor(loop, faults).scheduleWithFixedDelay(ofLoop::look, 1, 1, TimeUnit.SECONDS);
        }
    }

    /// For the callbacks and timers of the calls.
    EventExecutor executor() {
        return new GuardedExecutor(loops.group().next(), faults);
    }

    /// Must be the outermost interceptor of a `server`.
    ServerInterceptor boundary() {
        return new CallBoundary(faults);
    }

    /// A connection without calls is closed when it is idle. One with calls is pinged, and closed if it stays silent.
    NettyServerBuilder server(Address address) {
        long idleNanos = limits.connections().idle().toNanos();
        return NettyServerBuilder.forAddress(new InetSocketAddress(address.host(), address.port()))
                .bossEventLoopGroup(loops.group())
                .workerEventLoopGroup(loops.group())
                .channelType(loops.serverChannel())
                .protocolNegotiator(tls.negotiator(this::setUp))
                .directExecutor()
                .flowControlWindow(InboundGate.WINDOW_BYTES)
                .maxInboundMessageSize(limits.messageBytes())
                .handshakeTimeout(limits.connections().frameDeadline().toNanos(), TimeUnit.NANOSECONDS)
                .maxConnectionIdle(idleNanos, TimeUnit.NANOSECONDS)
                .keepAliveTime(idleNanos / 2, TimeUnit.NANOSECONDS)
                .keepAliveTimeout(idleNanos / 2, TimeUnit.NANOSECONDS)
                .permitKeepAliveTime(SHORTEST_PING_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true);
    }

    private Attributes setUp(Channel channel, GrpcHttp2ConnectionHandler http2) {
        var ofLoop = Objects.requireNonNull(channels.get(channel.eventLoop()), "accepted on a foreign loop");
        return Attributes.newBuilder()
                .set(GrpcChannel.KEY, GrpcChannel.install(channel, http2, ofLoop))
                .build();
    }
}
