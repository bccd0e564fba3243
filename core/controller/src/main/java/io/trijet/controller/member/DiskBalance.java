// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeList;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// Moves replicas from fuller disks to emptier ones, following `BalanceRule`. Owned by the first shard's lane; its
/// leader decides.
///
/// A step is taken after disk usage has been uneven for `Limit.BALANCE_AFTER` with no other change in progress.
public final class DiskBalance implements Feature {
    private final ShardContext context;
    private final ClusterMembers members;
    private final DiskReports disks;
    private final Predicate<NodeList> isFulfilled;
    private final BooleanSupplier leads;
    private long unevenSinceNanos;

    /// Creates the balancer. `isFulfilled` tests whether every shard has the voters that a node list assigns to it.
    public DiskBalance(
            ShardContext context,
            ClusterMembers members,
            DiskReports disks,
            Predicate<NodeList> isFulfilled,
            BooleanSupplier leads) {
        this.context = context;
        this.members = members;
        this.disks = disks;
        this.isFulfilled = isFulfilled;
        this.leads = leads;
        unevenSinceNanos = context.clock().nanos();
    }

    @Override
    public void everySecond() {
        var list = context.config().nodes().list();
        long now = context.clock().nanos();
        boolean mayMove = list.placement().replicationFactor() > 0 && leads.getAsBoolean() && isFulfilled.test(list);
        if (!mayMove || !new BalanceRule(list, disks.usage()).isUneven()) unevenSinceNanos = now;
        if (now - unevenSinceNanos < context.config().limits().get(Limit.BALANCE_AFTER)) return;
        unevenSinceNanos = now;
        new BalanceRule(list, disks.usage())
                .next()
                .ifPresent(next -> members.changeBecause("their disk usage is uneven", next));
    }
}
