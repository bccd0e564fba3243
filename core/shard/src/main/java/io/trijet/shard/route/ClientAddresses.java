// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.route;

import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.shard.config.NodeConfig;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The client addresses of each shard on each member: one for each shard, as RocketMQ's clients and tools
/// expect of brokers, or the member's one address for all.
///
/// A member of an earlier version has one for all; so it is with every member until it has told its addresses
/// (`AddressExchange`). Any thread.
public final class ClientAddresses {
    private final NodeConfig config;
    private final Map<NodeId, List<Address>> told = new ConcurrentHashMap<>();
    /// Members that are connected and have one address for all shards, or have not told yet.
    private final Set<NodeId> sharing = ConcurrentHashMap.newKeySet();

    public ClientAddresses(NodeConfig config) {
        this.config = config;
        tell(config.self(), config.shardAddresses());
    }

    public Address of(NodeId member, int shard) {
        var addresses = told.get(member);
        if (addresses == null) return config.member(member).broker();
        return addresses.get(shard < addresses.size() ? shard : 0);
    }

    /// Every shard of every member has an address of its own, so that each request tells by where it comes
    /// which shard it concerns. A member that is away sends nobody anywhere. Behind a load balancer a request
    /// may come to any node, so what that node leads tells nothing.
    public boolean isEveryShardReached() {
        return sharing.isEmpty() || config.publicAddress().isPresent();
    }

    public void connected(NodeId member) {
        if (!hasOneForEach(member)) sharing.add(member);
    }

    private boolean hasOneForEach(NodeId member) {
        var addresses = told.get(member);
        return addresses != null
                && Set.copyOf(addresses).size() >= config.shards().size();
    }

    public void lost(NodeId member) {
        sharing.remove(member);
    }

    /// What a member says of itself: an address for each shard, or one for all; nothing where that is the one
    /// which is configured here. While the cluster gets another shard, it may have one more or less than this node.
    public void tell(NodeId member, List<Address> addresses) {
        if (addresses.isEmpty()) told.remove(member);
        else told.put(member, List.copyOf(addresses));
        boolean isOneForAll =
                addresses.size() <= 1 && addresses.size() < config.shards().size();
        if (isOneForAll) sharing.add(member);
        else sharing.remove(member);
    }
}
