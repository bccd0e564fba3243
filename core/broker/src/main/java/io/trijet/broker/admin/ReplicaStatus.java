// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admin;

import io.trijet.dispatch.route.ClientAddresses;
import io.trijet.environment.NodeId;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.Response;
import io.trijet.protocol.body.HaStatus;
import io.trijet.replication.Replication;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.statistics.SampledTotal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;

/// Handles queries for the replication status of the requested shard (907: `haStatus`): the leader reports every
/// replica, any other replica only itself. Owned by the shard's lane.
public final class ReplicaStatus implements Feature {
    private final ShardContext context;
    private final Replication replication;
    private final ShardLeadership leadership;
    private final ClientAddresses addresses;
    /// The growth of each member's log, in bytes, since this node started observing it.
    private final Map<NodeId, SampledTotal> grown = new HashMap<>();
    private final Map<NodeId, Long> ends = new HashMap<>();
    private long grownMillis;

    public ReplicaStatus(
            ShardContext context, Replication replication, ShardLeadership leadership, ClientAddresses addresses) {
        this.context = context;
        this.replication = replication;
        this.leadership = leadership;
        this.addresses = addresses;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(AdminRequest.DescribeHaStatus.class, (_, exchange) -> answer(exchange));
    }

    @Override
    public void everySecond() {
        var view = replication.view();
        for (var replica : view.replicas())
            if (!replica.node().equals(view.self())) sample(replica.node(), replica.end());
        if (sample(view.self(), view.end())) grownMillis = context.clock().wallMillis();
    }

    /// Samples a member's log end, and returns true if the log has grown. After a truncation, growth is measured
    /// from the new end.
    private boolean sample(NodeId member, long end) {
        var before = ends.put(member, end);
        long more = before == null ? 0 : Math.max(0, end - before);
        var total = grown.computeIfAbsent(member, _ -> new SampledTotal());
        total.add(more);
        total.sample();
        return more > 0;
    }

    private long bytesPerSecond(NodeId member) {
        var total = grown.get(member);
        return total == null ? 0 : Math.round(total.recentRate());
    }

    private void answer(Exchange exchange) {
        var view = replication.view();
        boolean leads = leadership.isHere();
        var replicas = new ArrayList<HaStatus.Replica>();
        for (var replica : view.replicas()) {
            if (replica.node().equals(view.self()) || !leads) continue;
            replicas.add(new HaStatus.Replica(
                    addressOf(replica.node()),
                    replica.flushed(),
                    replica.lagBytes(),
                    replica.inSync(),
                    replica.end(),
                    bytesPerSecond(replica.node())));
        }
        var leader = leadership.leader().map(this::addressOf).orElse("");
        long leaderEnd = leads ? view.end() : view.safeEnd();
        var self = new HaStatus.Self(view.end(), bytesPerSecond(view.self()), grownMillis);
        exchange.answer(Response.ok(new HaStatus(leads, self, replicas, leaderEnd, leader).encode()));
    }

    /// Returns the client address of the node's replica of this shard.
    private String addressOf(NodeId node) {
        return addresses.of(node, context.number()).toString();
    }
}
