// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.replication.RecoveryOutcome;
import io.trijet.replication.RecoveryRequest;
import io.trijet.world.World;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// An operator who repeatedly performs the steps of `trijet recover` on the reachable nodes.
///
/// The operator accepts data loss whenever a node asks for it, and picks an arbitrary side when two recoveries
/// conflict.
final class RecoveringOperator {
    private static final long RETRY_NANOS = 700 * RunPlan.MILLI;

    private final SimulatedCluster cluster;
    private final World world;
    private final RandomGenerator chance;
    private boolean hasAcceptedLoss;

    RecoveringOperator(SimulatedCluster cluster) {
        this.cluster = cluster;
        world = cluster.world();
        chance = world.random("recovering operator");
    }

    boolean hasAcceptedLoss() {
        return hasAcceptedLoss;
    }

    /// Periodically recovers every shard that lacks a majority among the `reached` members, until `isOver` returns
    /// true.
    void recoverUntil(List<SimulatedMember> reached, BooleanSupplier isOver) {
        if (isOver.getAsBoolean()) return;
        var serving = reached.stream().filter(SimulatedMember::isServing).toList();
        if (!serving.isEmpty())
            for (var shard : cluster.initialShards()) plan(serving.get(chance.nextInt(serving.size())), shard, reached);
        world.after(RETRY_NANOS, () -> recoverUntil(reached, isOver));
    }

    private void plan(SimulatedMember asked, String shard, List<SimulatedMember> reached) {
        ask(
                asked,
                shard,
                new RecoveryRequest(true, false, true),
                plan -> reached.stream()
                        .filter(member -> plan.founder().equals(Optional.of(member.id())))
                        .forEach(founder ->
                                world.after(chance.nextLong(20 * RunPlan.MILLI), () -> execute(founder, shard, plan))));
    }

    /// Runs the planned recovery. Records any accepted loss first, because the response is lost if the node
    /// crashes.
    private void execute(SimulatedMember founder, String shard, RecoveryOutcome plan) {
        hasAcceptedLoss |= plan.mayLose();
        ask(founder, shard, new RecoveryRequest(false, plan.mayLose(), true), _ -> {});
    }

    private static void ask(
            SimulatedMember member, String shard, RecoveryRequest request, Consumer<RecoveryOutcome> outcome) {
        member.broker().ifPresent(broker -> broker.recover(shard, request, (found, _) -> outcome.accept(found)));
    }
}
