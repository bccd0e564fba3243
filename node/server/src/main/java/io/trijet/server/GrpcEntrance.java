// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import io.trijet.api.answer.ReplicationReport;
import io.trijet.broker.BrokerNode;
import io.trijet.cluster.config.Limit;
import io.trijet.config.ServerConfig;
import io.trijet.entrance.grpc.GrpcLimits;
import io.trijet.entrance.grpc.GrpcPort;
import io.trijet.entrance.grpc.GrpcTls;
import io.trijet.entrance.remoting.Listener;
import io.trijet.environment.Address;
import io.trijet.environment.Meter;
import io.trijet.runtime.EventLoops;
import io.trijet.runtime.SystemClock;
import io.trijet.runtime.tls.NodeTls;
import io.trijet.session.MessagingService;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Assembles a node's port for version 5 (gRPC) clients, if one is configured.
///
/// The thread that starts the node opens it; any thread may get it.
final class GrpcEntrance {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcEntrance.class);

    private final ServerConfig config;
    private final EventLoops loops;
    private final NodeTls tls;
    private final Listener listener;
    private final Meter meter;
    private volatile Optional<GrpcPort> port = Optional.empty();
    private volatile Optional<MessagingService> service = Optional.empty();

    GrpcEntrance(ServerConfig config, EventLoops loops, NodeTls tls, Listener listener, Meter meter) {
        this.meter = meter;
        this.config = config;
        this.loops = loops;
        this.tls = tls;
        this.listener = listener;
    }

    /// Returns the gRPC service's warnings for operators.
    List<String> warnings() {
        return service.map(MessagingService::warnings).orElse(List.of());
    }

    /// Returns a not-ready reason while the gRPC port is warming up TLS, and otherwise empty. Clients that connect
    /// in the meantime are still served.
    Optional<String> preparing() {
        return port.filter(open -> !open.isPrepared()).map(_ -> ReplicationReport.PREPARING);
    }

    /// Opens the gRPC port and returns its address. Returns empty if gRPC is disabled, or if the default port is
    /// unavailable, in which case the node runs without gRPC.
    Optional<Address> listen(BrokerNode broker, BooleanSupplier isReady) throws IOException {
        if (config.listening().grpc().isEmpty()) return Optional.empty();
        var address = config.listening().grpc().get();
        try {
            port = Optional.of(open(address.listen(), broker, isReady));
            return Optional.of(address.listen());
        } catch (IOException e) {
            if (!address.isOptional()) throw new IOException("grpc-listen: " + e.getMessage(), e);
            LOG.warn(
                    "version 5 (gRPC) clients cannot connect: {}; set grpc-listen to a free port, or to none",
                    e.getMessage());
            return Optional.empty();
        }
    }

    private GrpcPort open(Address listen, BrokerNode broker, BooleanSupplier isReady) throws IOException {
        var node = broker.config();
        var host = node.own().broker().host();
        var limits = GrpcLimits.of(
                config.remoting(),
                node.settings().protocol().bodyBytes(),
                Runtime.getRuntime().maxMemory() / config.loops().count(),
                node.settings().limits().count(Limit.MAX_CALLS_PER_CONNECTION));
        var names = new ArrayList<>(List.of(host, "localhost", "127.0.0.1"));
        node.publicAddress().ifPresent(one -> names.add(one.host()));
        var secured = new GrpcTls(tls, names);
        var calls = new MessagingService(broker.parts(), isReady);
        var opened = new GrpcPort(
                loops,
                calls,
                secured,
                limits,
                new SystemClock(),
                meter,
                broker.parts().environment().memory());
        broker.parts()
                .routes()
                .grpc()
                .listensAt(new Address(host, opened.listen(listener, listen).port()));
        var departure = broker.departure();
        departure.onSendAway(() -> opened.sendAway(departure.isFinal()));
        departure.onDrain(calls::finishReceives);
        service = Optional.of(calls);
        return opened;
    }
}
