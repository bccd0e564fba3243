// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import io.trijet.cluster.config.Limit;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Adds shards to a cluster that has grown, following `GrowthRule`. Owned by the first shard's lane; its leader
/// decides.
///
/// A shard cannot be removed, so none is added until the new nodes have been voters for `Limit.ADD_BROKER_NAMES_AFTER`:
/// a node addition that fails, or is reverted at once, leaves nothing behind.
public final class ShardGrowth implements Feature {
    private final ShardContext context;
    private final ClusterMembers members;
    private final Supplier<Set<String>> foreignNames;
    private final BooleanSupplier mayDecide;
    private long dueSinceNanos;

    /// Creates the feature. `mayDecide` returns whether this node is the leader and every shard has its assigned
    /// voters.
    public ShardGrowth(
            ShardContext context,
            ClusterMembers members,
            Supplier<Set<String>> foreignNames,
            BooleanSupplier mayDecide) {
        this.context = context;
        this.members = members;
        this.foreignNames = foreignNames;
        this.mayDecide = mayDecide;
        dueSinceNanos = context.clock().nanos();
    }

    @Override
    public void everySecond() {
        var config = context.config();
        var list = config.nodes().list();
        long now = context.clock().nanos();
        boolean isSettled = list.placement().replicationFactor() > 0
                && config.added().unopened().isEmpty()
                && mayDecide.getAsBoolean();
        var names = isSettled ? GrowthRule.shards(list, config.shards(), foreignNames.get()) : List.<String>of();
        if (names.isEmpty()) dueSinceNanos = now;
        if (now - dueSinceNanos < config.limits().get(Limit.ADD_BROKER_NAMES_AFTER)) return;
        dueSinceNanos = now;
        members.changeBecause("there are too few broker names for them", list.withShards(names));
    }
}
