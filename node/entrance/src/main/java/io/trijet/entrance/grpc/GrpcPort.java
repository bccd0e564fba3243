// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.trijet.broker.BrokerNode;
import io.trijet.environment.Address;
import io.trijet.protocol.Limits;
import io.trijet.shard.timer.DelayLimits;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The port for gRPC clients, on the node's own event loops. It refuses clients while the node does.
public final class GrpcPort implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcPort.class);
    private static final long PAUSE_MILLIS = 200;

    private final Supplier<Server> port;
    /// Opens and closes: both wait for an event loop.
    private final ScheduledExecutorService worker =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("grpc-port", true));

    private volatile Server server;
    private volatile boolean isShut;

    private GrpcPort(Supplier<Server> port, Server server) {
        this.port = port;
        this.server = server;
    }

    /// Parts of the node that the port uses. A connection may have `mostCalls` in progress. `addresses` are those of
    /// all nodes for gRPC clients, this one's first.
    public record Parts(
            RequestTaker requests,
            BrokerNode broker,
            Supplier<List<String>> brokerNames,
            Limits limits,
            int mostCalls,
            Supplier<DelayLimits> delays,
            Supplier<List<Address>> addresses) {}

    public static GrpcPort open(Address address, GrpcTransport transport, Parts parts) throws IOException {
        var calls = service(transport.executor(), parts);
        var guard = new CallGuard(parts.broker.access(), transport.executor());
        var limit = new CallLimit(parts.mostCalls);
        Supplier<Server> port = () -> transport
                .server(address)
                .intercept(guard)
                .intercept(Caller.interceptor())
                .intercept(limit)
                .intercept(transport.boundary()) // The last one is asked first.
                .addTransportFilter(limit)
                .addTransportFilter(GrpcConnection.filter())
                .addService(calls)
                .build();
        try {
            return new GrpcPort(port, port.get().start());
        } catch (IOException e) {
            throw new IOException("cannot listen for gRPC clients on " + address + ": " + e.getMessage(), e);
        }
    }

    /// All calls, without interceptors.
    static ServerServiceDefinition service(EventExecutor timer, Parts parts) {
        return RequestParser.install(calls(timer, parts).bindService());
    }

    private static MessagingCalls calls(EventExecutor timer, Parts parts) {
        var calls =
                new BrokerCalls(parts.requests, parts.broker.access()::signed, parts.brokerNames, parts.limits, timer);
        var types = new TopicTypes(parts.broker::catalog);
        var routes = new Routes(calls, types, parts.addresses, System::nanoTime);
        var rules = new SettingsRules(parts.limits.bodyBytes());
        var sessions = new Sessions(calls, parts.limits, rules, parts.broker::catalog, timer);
        return new MessagingCalls(
                routes,
                sessions,
                new Producing(calls, routes, types, new MessageRules(parts.limits, parts.delays)),
                new Receiving(calls, sessions, timer),
                new Consuming(calls, sessions),
                System::currentTimeMillis);
    }

    /// Ends all connections and refuses new ones, so that clients go to other nodes. Any thread.
    public void shut() {
        isShut = true;
        worker.execute(() -> server.shutdownNow());
    }

    /// Lets clients in again as soon as the port is free. Any thread.
    public void open() {
        isShut = false;
        worker.execute(this::reopen);
    }

    private void reopen() {
        if (isShut || !server.isShutdown()) return;
        try {
            server = port.get().start();
        } catch (IOException e) {
            LOG.warn("gRPC clients cannot connect yet: {}", e.getMessage());
            var _ = worker.schedule(this::reopen, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /// The node is about to stop: clients finish what they ask and connect to another node.
    public void sendAway() {
        server.shutdown();
    }

    @Override
    public void close() {
        worker.shutdownNow();
        server.shutdownNow();
    }
}
