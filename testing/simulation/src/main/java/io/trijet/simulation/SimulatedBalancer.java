// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.cluster.config.PublicAddress;
import io.trijet.environment.NodeId;
import java.util.List;
import java.util.Optional;

/// A TCP load balancer at the nodes' `public-host`. It chooses a node for each new connection, from health checks that
/// the production code answers, and the connection then stays with that node.
sealed interface SimulatedBalancer extends NodeSelector permits SimulatedHaproxy, SimulatedKubernetesService {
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

    /// Returns true if the member's process would respond to the balancer.
    static boolean responds(SimulatedCluster cluster, SimulatedMember member) {
        return member.isServing() && !cluster.network().isCut(MACHINE, member.id());
    }
}
