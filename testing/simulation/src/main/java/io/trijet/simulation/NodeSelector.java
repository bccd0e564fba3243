// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import java.util.Optional;
import java.util.function.Function;

/// Chooses the node for each new connection of a client: a load balancer, or the client's own routes.
interface NodeSelector {
    /// Chooses a node for a new connection to the port, and passes it to `open`. Returns empty if the attempt
    /// fails.
    <T extends SimulatedBalancer.Pinned> Optional<T> connect(String port, Function<SimulatedMember, T> open);

    /// Returns true if packets are forwarded, so that clients see refused and reset connections. A proxy accepts
    /// every connection, and closes it normally however the node's side has ended.
    boolean forwardsPackets();

    /// Returns true if the client now has another address for the port than that of its connection to this node.
    default boolean hasMoved(String port, SimulatedMember node) {
        return false;
    }
}
