// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.route;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The client addresses of each shard on each member: one per shard, as RocketMQ's clients and tools expect of brokers,
/// or the member's single address for all shards.
///
/// A member of an earlier version has a single address, and so does every member until it has advertised its addresses
/// (`AddressExchange`). Thread-safe.
public final class ClientAddresses {
    private final NodeConfig config;
    private final Map<NodeId, List<Address>> reported = new ConcurrentHashMap<>();
    /// Connected members that have one address for all shards, or may run a version that advertises none.
    private final Set<NodeId> sharing = ConcurrentHashMap.newKeySet();

    public ClientAddresses(NodeConfig config) {
        this.config = config;
        report(config.self(), config.shardAddresses());
    }

    public Address of(NodeId member, int shard) {
        var addresses = reported.get(member);
        if (addresses == null) return config.member(member).broker();
        return addresses.get(shard < addresses.size() ? shard : 0);
    }

    /// Returns whether a request's shard can be inferred from the address at which it arrived. This requires every
    /// connected member to have a separate address per shard. Behind a load balancer the result is always true,
    /// because the alternative, guessing from the shards that this node leads, does not work there.
    public boolean addressIdentifiesShard() {
        return sharing.isEmpty() || config.publicAddress().isPresent();
    }

    public void connected(NodeId member) {
        if (!hasOneForEach(member)) sharing.add(member);
    }

    private boolean hasOneForEach(NodeId member) {
        var addresses = reported.get(member);
        return addresses != null
                && Set.copyOf(addresses).size() >= config.shards().size();
    }

    public void lost(NodeId member) {
        sharing.remove(member);
    }

    /// Records the client addresses that a member advertises: one per shard, or a single one for all shards. If the
    /// list is empty, the member's configured address is used. While a shard is being added, the list may have one
    /// entry too many or too few.
    public void report(NodeId member, List<Address> addresses) {
        if (addresses.isEmpty()) reported.remove(member);
        else reported.put(member, List.copyOf(addresses));
        boolean isOneForAll =
                addresses.size() <= 1 && addresses.size() < config.shards().size();
        if (isOneForAll) sharing.add(member);
        else sharing.remove(member);
    }
}
