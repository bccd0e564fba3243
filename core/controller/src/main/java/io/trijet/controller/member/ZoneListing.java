// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import io.trijet.cluster.config.NodeList;
import io.trijet.environment.NodeId;
import io.trijet.protocol.CallOutcome;
import io.trijet.replication.site.NodeSite;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import java.time.Duration;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies the zones from the nodes' configurations into the node list as their racks, so that replicas are spread
/// across zones. Owned by the first shard's lane; its leader decides.
///
/// A cluster whose nodes never changed has no list and needs none: every node replicates every shard.
public final class ZoneListing implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(ZoneListing.class);
    private static final long RETRY_NANOS = Duration.ofSeconds(30).toNanos();

    private final ShardContext context;
    private final ClusterMembers members;
    private final NodeSite site;
    private final BooleanSupplier mayChange;
    private boolean isProposing;
    private long notBeforeNanos;

    /// Creates the feature. `mayChange` returns whether this node is the leader and no other membership change is
    /// in progress.
    public ZoneListing(ShardContext context, ClusterMembers members, NodeSite site, BooleanSupplier mayChange) {
        this.context = context;
        this.members = members;
        this.site = site;
        this.mayChange = mayChange;
        notBeforeNanos = context.clock().nanos();
    }

    @Override
    public void everySecond() {
        if (isProposing || context.clock().nanos() - notBeforeNanos < 0) return;
        var list = context.config().nodes().list();
        var differing = new TreeMap<NodeId, String>();
        for (var listed : list.present()) {
            var zone = site.configuredZoneOf(listed.node());
            if (!zone.isEmpty()
                    && !zone.equals(listed.rack())
                    && NodeList.Listed.rackNameError(zone).isEmpty()) differing.put(listed.node(), zone);
        }
        if (differing.isEmpty() || !mayChange.getAsBoolean()) return;
        isProposing = true;
        members.propose(
                new NodeList(list.number() + 1, list.nodes(), list.added(), list.placement()).withRacks(differing),
                outcome -> {
                    isProposing = false;
                    if (!(outcome instanceof CallOutcome.Failure<?> failure)) return;
                    notBeforeNanos = context.clock().nanos() + RETRY_NANOS;
                    LOG.warn(
                            "replicas are not yet spread across these zones zones={} why=\"{}\"",
                            differing,
                            failure.message());
                });
    }
}
