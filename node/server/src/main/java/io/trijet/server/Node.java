// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import io.trijet.broker.BrokerNode;
import io.trijet.broker.node.ShardOpener;
import io.trijet.config.ConfigException;
import io.trijet.config.ServerConfig;
import io.trijet.entrance.health.HealthPort;
import io.trijet.entrance.http.HealthVerdicts;
import io.trijet.entrance.http.NodeQueries;
import io.trijet.environment.Address;
import io.trijet.environment.Meter;
import io.trijet.runtime.FileDisk;
import io.trijet.runtime.archive.Archive;
import io.trijet.runtime.metrics.ServerMetric;
import io.trijet.watchdog.LivenessSocket;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node process: one `BrokerNode` with its event loops, files, sockets and HTTP server, started and stopped
/// in the right order.
///
/// At startup, health checks are served first, then members can connect, then the log is recovered, then clients are
/// accepted. In mode `raft` clients are rejected again while the node has no quorum. At shutdown no new clients are
/// accepted, appended messages are fsynced and acknowledged, and only then are the sockets closed. If a lane fails the
/// process exits at once, because its state can no longer be trusted; the next start recovers.
public final class Node implements AutoCloseable {
    /// The timeout for a graceful shutdown.
    static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(4);

    /// The grace period after draining, in which clients that have not noticed the shutdown still get responses
    /// that redirect them. Other nodes likewise get back the requests that they have just forwarded.
    private static final Duration STOP_NOTICE = Duration.ofMillis(100);

    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private final ServerConfig config;
    private final ProcessParts parts;
    private final RecoveredBroker broker;
    private final ShardPorts ports;
    private final AddedBrokerNames addedNames;
    private final AtomicBoolean closed = new AtomicBoolean();
    /// The bound address of the member port. Written by the thread that opens the node, before clients are
    /// accepted.
    private Address member;
    /// The socket for a watchdog's probes; empty until the data directory is locked. Written by the thread that
    /// opens the node, before clients are accepted.
    private Optional<LivenessSocket> liveness = Optional.empty();
    /// The health port, if the node has one. Written by the thread that opens the node, before
    /// clients are accepted.
    private Optional<HealthPort> health = Optional.empty();

    private Node(ServerConfig config, ProcessParts parts, Consumer<Throwable> whenFailed) {
        this.config = config;
        this.parts = parts;
        this.broker = parts.broker();
        this.ports = new ShardPorts(config, parts.listener(), parts.loops(), broker::handle);
        this.addedNames = new AddedBrokerNames(whenFailed);
        this.member = config.memberAddresses().listen();
    }

    /// Starts everything except the client ports, and recovers the log. `whenFailed` is called on a fatal error,
    /// after which the process must exit. Call `serve` next.
    public static Node open(ServerConfig config, FileDisk disk, Consumer<Throwable> whenFailed)
            throws ConfigException, IOException {
        var node = new Node(config, ProcessParts.assemble(config, disk, whenFailed), whenFailed);
        try {
            node.recover();
            return node;
        } catch (IOException | RuntimeException e) {
            node.close();
            throw e;
        }
    }

    private void recover() throws ConfigException, IOException {
        var environment = parts.environment();
        health = openHealthPort(environment.meter());
        member = parts.network().listen();
        parts.bootstrap().await(environment);
        ChangedSettings.follow(config);
        var opened = new BrokerNode(config.node(), environment);
        broker.set(opened);
        parts.bootstrap().admit(opened, environment);
        liveness = liveness(config, parts.queries());
    }

    private Optional<HealthPort> openHealthPort(Meter meter) throws IOException {
        var address = config.listening().health();
        if (address.isEmpty()) return Optional.empty();
        try {
            return Optional.of(new HealthPort(
                    address.get().listen(),
                    new HealthVerdicts(parts.queries(), parts.loops().failedRequests()),
                    () -> meter.add(ServerMetric.HTTP_CONNECTIONS_SLOW, 1)));
        } catch (IOException e) {
            if (!address.get().isDefault()) throw e;
            LOG.warn("{}; set health-listen to a free port, or to none", e.getMessage());
            return Optional.empty();
        }
    }

    /// Opens the Unix socket through which the watchdog probes this node. Returns empty on failure; the watchdog
    /// then falls back to HTTP, where other callers can delay its probes.
    private static Optional<LivenessSocket> liveness(ServerConfig config, NodeQueries queries) {
        try {
            return Optional.of(LivenessSocket.listen(config.data(), queries::isAlive));
        } catch (IOException e) {
            LOG.warn("liveness socket failed, a watchdog can only probe over HTTP reason=\"{}\"", e.getMessage());
            return Optional.empty();
        }
    }

    /// Connects to the other members and accepts clients: from here on the node may be ready.
    public void serve() throws IOException {
        broker.required().start();
        parts.network().dial();
        parts.listener().reserveFilesFor(broker.required().config().shards().size());
        var addresses = new LinkedHashMap<String, String>();
        addresses.put("broker", ports.openFirst().toString());
        var advertised = config.node().member(config.node().self()).broker();
        addresses.put("advertised", advertised.toString());
        var nameServer = config.listening().nameServer();
        if (nameServer.isPresent()) {
            addresses.put("namesrv", parts.listener().listen(nameServer.get()).toString());
        }
        var shards = broker.required().config().shards();
        ports.open(shards, addresses);
        parts.grpc()
                .listen(broker.required(), parts.queries()::isReady)
                .ifPresent(address -> addresses.put("grpc", address.toString()));
        broker.required().onAdmission(why -> {
            if (why.isPresent()) parts.listener().shut();
            else parts.listener().open();
        });
        broker.required().departure().onDisconnect(parts.listener()::disconnectOlderClients);
        addresses.put("member", member.toString());
        addresses.put(
                "http",
                new Address(config.listening().http().host(), parts.http().port()).toString());
        health.ifPresent(port -> addresses.put("health", port.address().toString()));
        parts.report().setAddresses(addresses);
        broker.markServing();
        for (var shard : shards) parts.registrations().start(broker.required(), shard);
        addedNames.start(broker.required().newShards(), new ForAddedNames());
        parts.listener()
                .shortage()
                .ifPresent(why -> LOG.warn("the connection limit is below max-connections: {}", why));
        parts.report().logStarted(shards, parts.loops());
    }

    private final class ForAddedNames implements AddedBrokerNames.Host {
        @Override
        public void listen(ShardOpener.MissingShard shard) throws IOException {
            var addresses = new LinkedHashMap<>(parts.report().facts().addresses());
            parts.listener().reserveFilesFor(shard.number() + 1);
            ports.openAdded(shard.name(), shard.number(), addresses);
            parts.report().setAddresses(addresses);
            broker.addShard(shard.name());
        }

        @Override
        public void served(ShardOpener.MissingShard shard) {
            parts.registrations().start(broker.required(), shard.name());
        }
    }

    /// Returns whether the node is ready, as `/health/ready` reports it.
    boolean isReady() {
        return parts.queries().isReady();
    }

    /// Returns the addresses of a node that serves, by their purpose.
    Map<String, String> addresses() {
        return parts.report().facts().addresses();
    }

    /// Shuts down gracefully: rejects new clients, and fsyncs and acknowledges appended messages. Returns true if
    /// that completed in time.
    public boolean drain() {
        parts.registrations().close();
        parts.listener().stopAccepting();
        var known = broker.ifRecovered();
        if (known.isEmpty()) return true;
        var drained = new CountDownLatch(1);
        known.get().drain(drained::countDown);
        try {
            boolean inTime = drained.await(DRAIN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            if (known.get().needsStopNotice(parts.listener().hasClients())) Thread.sleep(STOP_NOTICE);
            return inTime;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /// Closes the sockets and stops the loops; the files stay as they are. Idempotent.
    @Override
    public void close() {
        if (closed.getAndSet(true)) return;
        addedNames.close();
        parts.registrations().close();
        parts.detector().close();
        liveness.ifPresent(LivenessSocket::close);
        parts.listener().close();
        parts.http().close();
        health.ifPresent(HealthPort::close);
        parts.network().close();
        parts.tls().close();
        broker.ifRecovered().ifPresent(BrokerNode::close);
        parts.loops().close();
        parts.archive().ifPresent(Archive::close);
    }
}
