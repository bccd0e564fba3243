// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.route;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/// The client addresses of each shard on each member: one per shard, as RocketMQ's clients and tools expect of brokers,
/// or the member's single address for all shards.
///
/// Members advertise their addresses (`AddressExchange`). One of an earlier version has a single address, and
/// advertises none. Thread-safe.
public final class ClientAddresses {
    private final NodeConfig config;
    private final BooleanSupplier isUpgraded;
    private final Map<NodeId, List<Address>> reported = new ConcurrentHashMap<>();
    /// Connected members that have one address for all shards, or may run a version that advertises none.
    private final Set<NodeId> sharing = ConcurrentHashMap.newKeySet();

    /// Creates the table. `isUpgraded` returns true once every member runs a version that advertises its addresses.
    public ClientAddresses(NodeConfig config, BooleanSupplier isUpgraded) {
        this.isUpgraded = isUpgraded;
        this.config = config;
        report(config.self(), config.shardAddresses());
    }

    /// Returns false if `of` has to guess, because the member has yet to advertise its addresses. A request without
    /// a broker name reaches another shard at a guessed address.
    public boolean isKnown(NodeId member, int shard) {
        return shard == 0 || !isAwaited(member);
    }

    /// Returns whether the member is certain to advertise its addresses, and has not done so yet.
    public boolean isAwaited(NodeId member) {
        return !reported.containsKey(member) && !member.equals(config.self()) && isUpgraded.getAsBoolean();
    }

    /// Returns the shard's address on the member, or the member's configured address if it has advertised none.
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
