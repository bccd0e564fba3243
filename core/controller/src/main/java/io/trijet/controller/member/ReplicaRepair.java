// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeList;
import io.trijet.environment.NodeId;
import io.trijet.replication.MemberHealth;
import io.trijet.replication.detector.FailureDetector;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import java.time.Duration;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Rebuilds the replicas of a node that stays down on other nodes, and readmits the node when it returns. Owned by the
/// first shard's lane; its leader decides.
public final class ReplicaRepair implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRepair.class);
    /// The minimum interval between warnings, because a shortage of disk space may last for days.
    private static final long QUIET_NANOS = Duration.ofMinutes(5).toNanos();

    private final ShardContext context;
    private final ClusterMembers members;
    private final FailureDetector detector;
    private final BooleanSupplier leads;
    private final Supplier<Set<NodeId>> givenUp;
    private boolean isProposing;
    private long quietUntilNanos;

    /// Creates the feature. `givenUp` supplies the nodes that an operator left out of a shard's forced recovery.
    public ReplicaRepair(
            ShardContext context,
            ClusterMembers members,
            FailureDetector detector,
            BooleanSupplier leads,
            Supplier<Set<NodeId>> givenUp) {
        this.givenUp = givenUp;
        this.context = context;
        this.members = members;
        this.detector = detector;
        this.leads = leads;
        quietUntilNanos = context.clock().nanos();
    }

    @Override
    public void everySecond() {
        if (isProposing || !leads.getAsBoolean()) return;
        var list = context.config().nodes().list();
        long after = context.config().limits().get(Limit.REPAIR_AFTER);
        RepairRule.withoutLost(list, node -> givenUp.get().contains(node) && isDown(node))
                .or(() -> RepairRule.next(list, this::silentNanos, after, this::isAllowed))
                .filter(this::isAllowed)
                .ifPresent(this::change);
    }

    private boolean isAllowed(NodeList next) {
        var objection = members.objection(next);
        objection.map(NodeListRejection::message).ifPresent(this::warn);
        return objection.isEmpty();
    }

    private void change(NodeList next) {
        isProposing = true;
        LOG.info("nodes=\"{}\" because a node has stayed down or has returned", next);
        members.propose(next, outcome -> {
            isProposing = false;
            outcome.failureMessage().ifPresent(this::warn);
        });
    }

    private void warn(String why) {
        long now = context.clock().nanos();
        if (now - quietUntilNanos < 0) return;
        quietUntilNanos = now + QUIET_NANOS;
        LOG.warn("a node has stayed down or has returned, but no replica can move why=\"{}\"", why);
    }

    private boolean isDown(NodeId node) {
        return detector.health(node).state() == MemberHealth.State.DOWN;
    }

    private long silentNanos(NodeId node) {
        if (node.equals(context.config().self())) return 0;
        var health = detector.health(node);
        if (health.state() == MemberHealth.State.ALIVE) return 0;
        return Math.max(1, context.clock().nanos() - health.lastHeardNanos());
    }
}
