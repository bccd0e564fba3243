// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Removes a majority of the nodes, once or twice in a run: the larger zone if there are two, otherwise any nodes. They
/// are switched off, destroyed, or keep running behind a partition, and most return before the faults end.
final class LostMajority extends FaultSource {
    private final RecoveringOperator operator;
    private final RecoveryWatcher watcher;

    private enum Fate {
        SWITCHED_OFF,
        DESTROYED,
        CUT_OFF,
        /// The nodes are partitioned from the survivors, and also among themselves.
        SCATTERED
    }

    LostMajority(
            FaultInjector injector, SimulatedCluster cluster, RecoveringOperator operator, RecoveryWatcher watcher) {
        super(injector, cluster, cluster.world().random("lost majority"));
        this.operator = operator;
        this.watcher = watcher;
    }

    void start() {
        world.after(1 + chance.nextLong(cluster.plan().faultNanos() / 3 + 1), () -> inject(true));
    }

    private void inject(boolean isFirst) {
        var present =
                cluster.members().stream().filter(member -> !member.isAbsent()).toList();
        if (isOver()) return;
        if (present.size() < 3) {
            // The cluster may still grow.
            world.after(RunPlan.SECOND, () -> inject(isFirst));
            return;
        }
        met(Situation.MAJORITY_LOST);
        var lost = choose(present, isFirst);
        var others = present.stream().filter(member -> !lost.contains(member)).toList();
        var fate = fate(isFirst);
        // Partition first, so that the majority's last acknowledged records reach no survivor.
        var cutOff = withSomeSpares(lost);
        cut(
                cutOff,
                cluster.members().stream()
                        .filter(member -> !cutOff.contains(member))
                        .toList());
        if (fate == Fate.SCATTERED) cut(lost.subList(0, 1), lost.subList(1, lost.size()));
        long lasts = RunPlan.SECOND + chance.nextLong(cluster.plan().faultNanos() / 2 + 1);
        if (fate == Fate.CUT_OFF || fate == Fate.SCATTERED) splitClients(lost, others, lasts);
        else world.after(chance.nextLong(300 * RunPlan.MILLI), () -> switchOff(lost, fate, lasts));
        world.after(upTo(1_500), () -> {
            long until = world.nanos() + lasts;
            BooleanSupplier isLate = () -> isOver() || world.nanos() >= until;
            operator.recoverUntil(others, isLate);
            if (fate == Fate.SCATTERED) operator.recoverUntil(lost.subList(0, 1), isLate);
        });
        world.after(lasts, () -> {
            for (var one : cutOff)
                for (var other : cluster.members()) cluster.network().heal(one.id(), other.id());
            if (isFirst && chance.nextBoolean()) world.after(upTo(1_000), () -> inject(false));
        });
    }

    /// Returns the lost nodes plus a random subset of the machines that have not joined yet, so that both sides of
    /// the partition can add nodes.
    private List<SimulatedMember> withSomeSpares(List<SimulatedMember> lost) {
        var side = new ArrayList<>(lost);
        for (var member : cluster.members()) if (member.isAbsent() && chance.nextBoolean()) side.add(member);
        return side;
    }

    /// Chooses what happens to the lost nodes. Disks are destroyed only if the survivors are known to have a
    /// replica.
    private Fate fate(boolean isFirst) {
        var fate = Fate.values()[chance.nextInt(Fate.values().length)];
        boolean mayDestroy = isFirst
                && !cluster.plan().faults().contains(Fault.CHANGE_VOTERS)
                && cluster.isHealthy()
                && cluster.members().stream().allMatch(this::hasLogs);
        return fate == Fate.DESTROYED && !mayDestroy ? Fate.SWITCHED_OFF : fate;
    }

    private List<SimulatedMember> choose(List<SimulatedMember> present, boolean isFirst) {
        if (cluster.zones().count() == 2 && isFirst) {
            var zone = cluster.zones().of(present.getFirst().id());
            var larger = present.stream()
                    .filter(member -> cluster.zones().of(member.id()).equals(zone))
                    .toList();
            if (larger.size() < present.size()) return larger;
        }
        var shuffled = new ArrayList<>(present);
        Collections.shuffle(shuffled, chance);
        return shuffled.subList(0, chance.nextInt(present.size() / 2 + 1, present.size()));
    }

    private void cut(List<SimulatedMember> some, List<SimulatedMember> others) {
        for (var one : some) for (var other : others) cluster.network().cut(one.id(), other.id());
    }

    /// Partitions the clients for the given time: each reaches one side or both.
    private void splitClients(List<SimulatedMember> lost, List<SimulatedMember> others, long nanos) {
        for (var client : injector.clients()) {
            var unreached = List.of(lost, others, List.<SimulatedMember>of()).get(chance.nextInt(3));
            for (var member : unreached) cluster.network().cut(client, member.id());
            world.after(
                    nanos, () -> unreached.forEach(member -> cluster.network().heal(client, member.id())));
        }
    }

    private void switchOff(List<SimulatedMember> lost, Fate fate, long nanos) {
        if (isOver()) return;
        injector.powerWasCut();
        for (var member : lost) {
            member.holdDownUntil(world.nanos() + nanos);
            if (member.machine().isUp()) member.machine().cutPower();
            if (fate == Fate.DESTROYED) member.wipe();
            cluster.restartAfter(member, nanos + chance.nextLong(500 * RunPlan.MILLI));
        }
        if (fate == Fate.DESTROYED) watcher.disksDestroyed();
    }

    private boolean hasLogs(SimulatedMember member) {
        return cluster.initialShards().stream()
                .allMatch(shard -> SimulatedCluster.shard(member, shard)
                        .filter(view -> view.replication().safeEnd() > 0)
                        .isPresent());
    }
}
