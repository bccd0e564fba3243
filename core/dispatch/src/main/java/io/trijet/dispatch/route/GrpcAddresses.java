// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.route;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// The addresses at which version 5 clients reach the members, as each member reports its own. Any thread.
public final class GrpcAddresses {
    private final NodeConfig config;
    private final Map<NodeId, Address> reported = new ConcurrentHashMap<>();

    public GrpcAddresses(NodeConfig config) {
        this.config = config;
    }

    /// This node's port is open.
    public void listensAt(Address own) {
        reported.put(config.self(), own);
    }

    /// Empty before the port is open, and on a node without one.
    public Optional<Address> own() {
        return Optional.ofNullable(reported.get(config.self()));
    }

    public void report(NodeId member, Address address) {
        reported.put(member, address);
    }

    public void forget(NodeId member) {
        reported.remove(member);
    }

    /// Clients come through a load balancer, whose port for them no node knows.
    public boolean isBalanced() {
        return config.publicAddress().isPresent();
    }

    /// This node's address, then those of the other members that the cluster has now; or the public host alone.
    public List<Address> all() {
        var one = config.publicAddress();
        if (one.isPresent())
            return own().map(address -> new Address(one.get().host(), address.port())).stream()
                    .toList();
        var others = config.members().stream().map(NodeConfig.Member::node).filter(node -> !node.equals(config.self()));
        return Stream.concat(Stream.of(config.self()), others)
                .map(reported::get)
                .filter(Objects::nonNull)
                .toList();
    }
}
