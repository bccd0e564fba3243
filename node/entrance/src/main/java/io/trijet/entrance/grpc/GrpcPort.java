// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.netty.channel.Channel;
import io.netty.util.concurrent.EventExecutor;
import io.trijet.dispatch.overload.SendBacklog;
import io.trijet.entrance.remoting.Listener;
import io.trijet.environment.Address;
import io.trijet.environment.Clock;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.Meter;
import io.trijet.runtime.EventLoops;
import io.trijet.runtime.buffer.ConnectionMemory;
import io.trijet.session.call.CallService;
import io.trijet.session.call.GrpcClientConnection;
import io.trijet.session.call.MessageClasses;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The port for gRPC clients, on the node's own event loops. It is one of the `Listener`'s ports, so it rejects clients
/// whenever the node does. Thread-safe.
public final class GrpcPort {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcPort.class);
    /// The estimated heap size of one connection's HTTP/2 state, with a full header table.
    private static final int HTTP2_BYTES = 9 << 10;

    private final GrpcTls tls;
    private final Map<EventExecutor, GrpcConnections> connections = new LinkedHashMap<>();
    private volatile boolean isPrepared;
    private volatile boolean isEnded;

    public GrpcPort(
            EventLoops loops,
            CallService service,
            GrpcTls tls,
            GrpcLimits limits,
            Clock clock,
            Meter meter,
            MemoryBudget budget) {
        this.tls = tls;
        var memory = new CallMemory(budget, loops.count());
        for (var loop : loops.group())
            connections.put(loop, new GrpcConnections(service, limits, clock, meter, memory, loop));
    }

    /// Starts listening, and returns the bound address. Must not be called on an event loop.
    public Address listen(Listener listener, Address address) throws IOException {
        loadClasses(address);
        var bound = listener.listenWith(address, this::accept);
        connections.forEach((loop, ofLoop) -> {
            var _ = loop.scheduleWithFixedDelay(ofLoop::checkTimeouts, 1, 1, TimeUnit.SECONDS);
        });
        prepareTls();
        return bound;
    }

    /// Loads the gRPC classes in advance, so that the first client does not stall an event loop. That client often
    /// arrives during a failover, when a stall is most harmful.
    private void loadClasses(Address any) {
        MessageClasses.initialise();
        var _ = GrpcConnection.of(connections.values().iterator().next(), new GrpcClientConnection(any, false));
    }

    private void prepareTls() {
        var _ = tls.prepare().whenComplete((_, failure) -> {
            if (failure != null) LOG.warn("gRPC clients may be unable to connect over TLS: {}", failure.getMessage());
            isPrepared = true;
        });
    }

    /// Returns whether the TLS warm-up has finished, successfully or not.
    public boolean isPrepared() {
        return isPrepared;
    }

    private void accept(Channel channel, SendBacklog backlog) {
        if (isEnded) {
            var _ = channel.close();
            return;
        }
        if (!ConnectionMemory.of(channel).admitObjects(HTTP2_BYTES)) return;
        var ofLoop = Objects.requireNonNull(connections.get(channel.eventLoop()), "accepted on a foreign loop");
        channel.pipeline().addLast(new SharedPortTls(tls, ofLoop, backlog));
    }

    /// Asks all clients to finish their calls and connect again. With `isFinal`, new connections are closed from now
    /// on, so that clients choose another node.
    public void sendAway(boolean isFinal) {
        if (isFinal) isEnded = true;
        forEach(GrpcConnection::closeGracefully);
    }

    void forEach(Consumer<GrpcConnection> action) {
        connections.forEach((loop, ofLoop) -> loop.execute(() -> ofLoop.forEach(action)));
    }
}
