// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import io.trijet.cluster.config.NodeList;
import io.trijet.cluster.config.NodeList.Role;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import java.time.Duration;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// Completes node removals that the operator did not wait for. Owned by the first shard's lane; its leader decides.
public final class NodeRemovals implements Feature {
    /// The delay before a node's removal is completed automatically, which lets clients learn the new routes.
    ///
    /// The operator's command completes the removal itself after 120 s. This delay is longer, so that a command
    /// connected to the departing node is not cut off.
    private static final long GRACE_NANOS = Duration.ofSeconds(150).toNanos();

    private final ShardContext context;
    private final ClusterMembers members;
    private final Predicate<NodeList> isFulfilled;
    private final BooleanSupplier leads;
    private long dueNanos;

    /// Creates the feature. `isFulfilled` tests whether every shard has the voters that a node list assigns to it.
    public NodeRemovals(
            ShardContext context, ClusterMembers members, Predicate<NodeList> isFulfilled, BooleanSupplier leads) {
        this.context = context;
        this.members = members;
        this.isFulfilled = isFulfilled;
        this.leads = leads;
        dueNanos = context.clock().nanos() + GRACE_NANOS;
    }

    @Override
    public void everySecond() {
        var list = context.config().nodes().list();
        var leaving = list.with(Role.LEAVING);
        long now = context.clock().nanos();
        boolean mayLeave = !leaving.isEmpty() && leads.getAsBoolean() && isFulfilled.test(list);
        if (mayLeave && now - dueNanos < 0) return;
        dueNanos = now + GRACE_NANOS;
        if (!mayLeave) return;
        members.changeBecause(
                "the votes of " + leaving + " are no longer needed",
                list.after(list.with(Role.VOTER), new TreeMap<>(), leaving));
    }
}
