// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import io.trijet.broker.BrokerNode;
import io.trijet.config.ServerConfig;
import io.trijet.entrance.grpc.GrpcAddresses;
import io.trijet.entrance.grpc.GrpcCertificate;
import io.trijet.entrance.grpc.GrpcLimits;
import io.trijet.entrance.grpc.GrpcPort;
import io.trijet.entrance.grpc.GrpcTransport;
import io.trijet.entrance.grpc.RequestTaker;
import io.trijet.entrance.grpc.SharedPortTls;
import io.trijet.entrance.remoting.Listener;
import io.trijet.environment.Address;
import io.trijet.environment.Meter;
import io.trijet.runtime.EventLoops;
import io.trijet.runtime.SystemClock;
import io.trijet.runtime.tls.NodeTls;
import io.trijet.runtime.tls.TlsMode;
import io.trijet.shard.config.Limit;
import io.trijet.shard.config.NodeConfig;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Assembles a node's port for clients of version 5 (gRPC), if it is to have one.
///
/// The thread that starts the node opens it; any thread may ask for it.
final class GrpcEntrance {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcEntrance.class);

    private final ServerConfig config;
    private final EventLoops loops;
    private final NodeTls tls;
    private final Listener listener;
    private final Meter meter;
    private volatile Optional<GrpcPort> port = Optional.empty();

    GrpcEntrance(ServerConfig config, EventLoops loops, NodeTls tls, Listener listener, Meter meter) {
        this.meter = meter;
        this.config = config;
        this.loops = loops;
        this.tls = tls;
        this.listener = listener;
    }

    /// Empty before `listen`, and on a node without one.
    Optional<GrpcPort> port() {
        return port;
    }

    /// Where it listens from now on. The usual port may be another program's: then the node does without.
    Optional<Address> listen(BrokerNode broker, RequestTaker taker) throws IOException {
        if (config.listening().grpc().isEmpty()) return Optional.empty();
        var address = config.listening().grpc().get();
        try {
            port = Optional.of(open(address.listen(), broker, taker));
            return Optional.of(address.listen());
        } catch (IOException e) {
            if (!address.isOptional()) throw e;
            LOG.warn(
                    "clients of version 5 (gRPC) cannot connect: {}; set grpc-listen to a free port, or to none",
                    e.getMessage());
            return Optional.empty();
        }
    }

    private GrpcPort open(Address listen, BrokerNode broker, RequestTaker taker) throws IOException {
        var node = broker.config();
        var host = node.member(node.self()).broker().host();
        var known = GrpcAddresses.begin(
                broker.requests(),
                node.shards().getFirst(),
                node.self().name(),
                new Address(host, listen.port()),
                loops.group().next());
        var certificate = new GrpcCertificate(tls, List.of(host, "localhost", "127.0.0.1"));
        boolean mayBePlain = config.tls().clients() != TlsMode.ENFORCING;
        var parts = new GrpcPort.Parts(
                taker,
                broker,
                () -> node.added().open(),
                node.settings().protocol(),
                node.settings().limits().count(Limit.MAX_CALLS_PER_CONNECTION),
                () -> node.settings().delays(),
                () -> known.of(
                        node.members().stream().map(NodeConfig.Member::node).toList()));
        var limits = GrpcLimits.of(
                config.remoting(),
                node.settings().protocol().bodyBytes(),
                Runtime.getRuntime().maxMemory() / config.loops().count());
        var secured = new SharedPortTls(certificate, mayBePlain, listener::admits);
        return GrpcPort.open(listen, new GrpcTransport(loops, secured, limits, new SystemClock(), meter), parts);
    }
}
