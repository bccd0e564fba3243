// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import java.util.Optional;
import java.util.function.Function;

/// The routes of the remoting clients on one machine without a load balancer. They name each shard's leader as of the
/// last poll, so clients keep using a node that has died or lost its leadership. Owned by the simulator's thread.
final class PolledRoutes implements NodeSelector {
    final NodeId machine;
    private final SimulatedClient caller;
    private final ClientRoutes routes;
    private final long intervalNanos;
    private boolean isStopped;

    PolledRoutes(SimulatedCluster cluster, NodeId machine, String topic, long intervalNanos) {
        this.machine = machine;
        this.intervalNanos = intervalNanos;
        caller = new SimulatedClient(cluster, machine);
        routes = new ClientRoutes(caller, topic);
    }

    void start() {
        pollAfter(caller.chance().nextLong(intervalNanos));
    }

    private void pollAfter(long nanos) {
        caller.cluster().world().after(nanos, () -> refresh(() -> pollAfter(intervalNanos)));
    }

    /// Polls the routes, as a process does at its start.
    void refresh(Runnable then) {
        if (!isStopped) routes.refresh(then);
    }

    void stop() {
        isStopped = true;
        caller.disconnect();
    }

    @Override
    public <T extends SimulatedBalancer.Pinned> Optional<T> connect(String shard, Function<SimulatedMember, T> open) {
        var leader = routes.leader(shard);
        // Clients ask again at once for an address that they lack.
        if (leader.isEmpty()) refresh(() -> {});
        return leader.filter(this::isReachable).map(open);
    }

    private boolean isReachable(SimulatedMember node) {
        var network = caller.cluster().network();
        return node.acceptsClients() && !network.isCut(machine, node.id()) && !network.isCut(node.id(), machine);
    }

    @Override
    public boolean forwardsPackets() {
        return true;
    }

    @Override
    public boolean hasMoved(String shard, SimulatedMember node) {
        return routes.leader(shard).filter(leader -> leader != node).isPresent();
    }
}
