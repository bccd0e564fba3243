// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.cluster.config.PublicAddress;
import io.trijet.environment.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// A TCP load balancer at the nodes' `public-host`. It chooses a node for each new connection, from health checks that
/// the production code answers, and the connection then stays with that node.
sealed interface SimulatedBalancer permits SimulatedHaproxy, SimulatedKubernetesService {
    /// The machine from which the nodes are checked.
    NodeId MACHINE = new NodeId("balancer");

    PublicAddress ADDRESS = new PublicAddress("10.0.9.1", Optional.of("10.0.9.1"), List.of(10_911, 10_921, 10_931));

    /// The names of the ports that belong to no shard. A shard's port has the shard's name.
    String NAME_SERVER_PORT = "namesrv";

    String GRPC_PORT = "grpc";

    /// A client's connection through the balancer.
    interface Pinned {
        boolean isOpen();

        void hangUp();
    }

    /// Chooses a node for a new connection to the port, and passes it to `open`. Returns empty if the attempt
    /// fails.
    <T extends Pinned> Optional<T> connect(String port, Function<SimulatedMember, T> open);

    /// Returns true if the balancer forwards packets, so that clients see refused and reset connections. A proxy
    /// accepts every connection, and closes it normally however the node's side has ended.
    boolean forwardsPackets();

    /// Returns true if the member's process would respond to the balancer.
    static boolean responds(SimulatedCluster cluster, SimulatedMember member) {
        return member.isServing() && !cluster.network().isCut(MACHINE, member.id());
    }
}
