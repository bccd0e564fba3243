// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.failover;

import io.trijet.harness.balancer.BuiltInBalancer;
import io.trijet.harness.balancer.Haproxy;
import io.trijet.harness.balancer.OneAddress;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.PortBlock;
import io.trijet.harness.cluster.TemporaryCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// How the clients of `trijet failover` reach its cluster: through a load balancer, or directly at each node's address.
final class Entrance implements AutoCloseable {
    private static final Duration KNOWN_WITHIN = Duration.ofSeconds(30);

    /// The values of `--one-address`.
    enum Kind {
        NONE,
        BUILTIN,
        HAPROXY
    }

    /// The addresses that clients are given, and the gRPC ports of the nodes that must each get version 5 clients.
    record Addresses(String nameServers, String endpoints, Set<Integer> grpcNodePorts) {}

    private final Kind kind;
    private final PortBlock ports;
    private final OneAddress address;
    private Optional<BuiltInBalancer> builtIn = Optional.empty();
    private Optional<Haproxy> haproxy = Optional.empty();

    Entrance(Kind kind) throws ClusterException {
        this.kind = kind;
        ports = PortBlock.claim();
        address = OneAddress.startingAt(ports.first());
    }

    /// Returns the configuration keys that the nodes need behind the load balancer, if there is one.
    Map<String, String> settings() {
        return kind == Kind.NONE ? Map.of() : address.settings();
    }

    /// Starts the load balancer in front of the running cluster. If `needsEveryNode`, version 5 clients must reach
    /// every node through it.
    Addresses open(TemporaryCluster cluster, boolean needsEveryNode) throws IOException, InterruptedException {
        var plan = cluster.plan();
        if (kind == Kind.NONE) return new Addresses(plan.namesrvAddresses(), plan.grpcEndpoints(), Set.of());
        if (kind == Kind.HAPROXY) haproxy = Optional.of(Haproxy.start(address, plan, cluster.http()));
        else {
            builtIn = Optional.of(BuiltInBalancer.start(address, plan::nodes, cluster.http()));
            if (!builtIn.get().awaitKnown(plan.nodes(), KNOWN_WITHIN))
                throw new IOException("the nodes did not report their ports to the load balancer");
        }
        var grpcPorts = plan.nodes().stream().map(NodePlan::grpc).collect(Collectors.toSet());
        return new Addresses(address.namesrvAddress(), address.grpcEndpoint(), needsEveryNode ? grpcPorts : Set.of());
    }

    @Override
    public void close() throws IOException {
        try (ports) {
            haproxy.ifPresent(Haproxy::close);
            if (builtIn.isPresent()) builtIn.get().close();
        }
    }
}
