// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.balancer;

import io.trijet.api.answer.BalancerTargets;
import io.trijet.environment.Address;
import io.trijet.harness.cluster.NodeApiClient;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.rounds.Polling;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// A TCP load balancer on loopback that behaves like HAProxy with the configuration from `trijet balancer`, so that
/// `./trijet up` has a single address without installing anything. It queries the nodes for their ports. Thread-safe.
public final class BuiltInBalancer implements AutoCloseable {
    private static final Logger LOG = System.getLogger(BuiltInBalancer.class.getName());
    private static final Duration CHECKS_EVERY = Duration.ofMillis(500);
    private static final Duration RECHECK_INTERVAL = Duration.ofMillis(100);
    private static final int CHECKS_BETWEEN_LEARNING = 4;
    private static final int CONNECTS_WITHIN_MILLIS = 500;
    private static final int BACKLOG = 1024;

    private final OneAddress address;
    private final NodeApiClient http;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Map<NodePlan, Backend> backends = new ConcurrentHashMap<>();
    /// The listening sockets by port; empty for a port that could not be opened. Guarded by this object.
    private final Map<Integer, Optional<ServerSocket>> listeners = new HashMap<>();

    private BuiltInBalancer(OneAddress address, NodeApiClient http) {
        this.address = address;
        this.http = http;
    }

    /// Starts a balancer. It polls `nodes` continuously, because nodes may be added and removed.
    public static BuiltInBalancer start(OneAddress address, Supplier<List<NodePlan>> nodes, NodeApiClient http) {
        var balancer = new BuiltInBalancer(address, http);
        balancer.run(() -> balancer.follow(nodes));
        return balancer;
    }

    /// Waits until the balancer knows the ports of `nodes` and listens on their public ports. Returns false on
    /// timeout.
    public boolean awaitKnown(List<NodePlan> nodes, Duration within) throws InterruptedException {
        return Polling.until(
                within,
                Duration.ofMillis(20),
                () -> nodes.stream()
                        .map(backends::get)
                        .allMatch(backend -> backend != null && !backend.ports().isEmpty() && isListening(backend)));
    }

    private synchronized boolean isListening(Backend backend) {
        return used(backend).allMatch(port -> listeners.containsKey(port.publicPort()));
    }

    private void run(Polling.Work<IOException> work) {
        try {
            threads.execute(() -> {
                try {
                    work.run();
                } catch (IOException e) {
                    LOG.log(Level.DEBUG, "balancer: socket closed", e);
                } catch (InterruptedException _) {
                    // The balancer was closed.
                }
            });
        } catch (RejectedExecutionException _) {
            // The balancer was closed.
        }
    }

    private void follow(Supplier<List<NodePlan>> nodes) throws InterruptedException {
        while (!threads.isShutdown()) {
            var now = nodes.get();
            backends.keySet().retainAll(now);
            for (var node : now) {
                var backend = new Backend(node, http);
                if (backends.putIfAbsent(node, backend) == null) run(() -> watch(node, backend));
            }
            Thread.sleep(RECHECK_INTERVAL);
        }
    }

    private void watch(NodePlan node, Backend backend) throws InterruptedException {
        for (int count = 0; backend.equals(backends.get(node)); count++) {
            boolean isUp = backend.check();
            if (isUp && (backend.ports().isEmpty() || count % CHECKS_BETWEEN_LEARNING == 0)) {
                backend.learnPorts(address);
                used(backend).forEach(port -> listen(port.publicPort()));
            }
            Thread.sleep(isUp ? CHECKS_EVERY : RECHECK_INTERVAL);
        }
    }

    /// Returns the backend's ports, except those reserved for shards that the cluster does not have yet.
    private Stream<BalancerTargets.Port> used(Backend backend) {
        return backend.ports().stream()
                .filter(port -> !port.brokerName().isEmpty()
                        || port.publicPort() == address.nameServer()
                        || port.publicPort() == address.grpc());
    }

    private synchronized void listen(int port) {
        if (listeners.containsKey(port) || threads.isShutdown()) return;
        try {
            var listener = new ServerSocket(port, BACKLOG, InetAddress.getLoopbackAddress());
            listeners.put(port, Optional.of(listener));
            run(() -> accept(listener));
        } catch (IOException e) {
            listeners.put(port, Optional.empty());
            LOG.log(Level.WARNING, "the load balancer cannot listen on port " + port + ": " + e.getMessage());
        }
    }

    private void accept(ServerSocket listener) throws IOException {
        while (!listener.isClosed()) {
            var client = listener.accept();
            run(() -> serve(client));
        }
    }

    private void serve(Socket client) throws IOException, InterruptedException {
        try (client) {
            for (var target : targets(client.getLocalPort())) {
                try (var node = new Socket()) {
                    if (!connect(node, target.port)) continue;
                    pump(new SocketPair(client, node), target.backend);
                    return;
                }
            }
        }
    }

    private static boolean connect(Socket socket, BalancerTargets.Port port) {
        var target = Address.parse(port.target());
        try {
            socket.connect(new InetSocketAddress(target.host(), target.port()), CONNECTS_WITHIN_MILLIS);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private static void pump(SocketPair pair, Backend backend) throws InterruptedException {
        backend.connections().add(pair);
        try {
            pair.pump();
        } finally {
            backend.connections().remove(pair);
        }
    }

    private record Target(Backend backend, BalancerTargets.Port port, Backend.State state, int connections) {}

    /// Returns the targets for a public port in order of preference: the leader first, then by health, then by
    /// fewest connections.
    private List<Target> targets(int publicPort) throws InterruptedException {
        var targets = new ArrayList<Target>();
        for (var backend : backends.values())
            for (var port : backend.ports())
                if (port.publicPort() == publicPort)
                    targets.add(new Target(
                            backend,
                            port,
                            backend.state(),
                            backend.connections().size()));
        targets.sort(Comparator.comparing(Target::state).thenComparingInt(Target::connections));
        for (int i = 0; i < targets.size(); i++) {
            var name = targets.get(i).port.brokerName();
            if (name.isEmpty() || !targets.get(i).backend.leads(name)) continue;
            targets.addFirst(targets.remove(i));
            break;
        }
        return targets;
    }

    /// Closes the listeners and all connections: interrupting a virtual thread closes the socket that it is blocked
    /// on.
    @Override
    public synchronized void close() throws IOException {
        threads.shutdownNow();
        for (var listener : listeners.values())
            if (listener.isPresent()) listener.get().close();
    }
}
