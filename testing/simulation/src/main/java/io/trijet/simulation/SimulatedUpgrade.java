// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.controller.upgrade.UpgradeOutcome;
import io.trijet.replication.FeatureLevel;
import io.trijet.world.World;
import java.util.List;
import java.util.random.RandomGenerator;

/// An operator who upgrades a cluster from version 0.1.0 under load: upgrades one node at a time, occasionally rolls
/// one back, and finishes the upgrade when all run the new version.
final class SimulatedUpgrade {
    private static final long MAX_PAUSE_NANOS = 2 * RunPlan.SECOND;
    private static final long RESTART_NANOS = 100 * RunPlan.MILLI;

    private final SimulatedCluster cluster;
    private final World world;
    private final RandomGenerator chance;
    private boolean hasAsked;

    SimulatedUpgrade(SimulatedCluster cluster) {
        this.cluster = cluster;
        world = cluster.world();
        chance = world.random("upgrade steps");
    }

    void start() {
        if (cluster.plan().faults().contains(Fault.UPGRADE)) later(this::step);
    }

    /// Returns true once every node knows that the upgrade is finished, or if the run has no upgrade.
    boolean isDone() {
        return cluster.members().stream().filter(member -> !member.isAbsent()).allMatch(SimulatedUpgrade::isDone);
    }

    private static boolean isDone(SimulatedMember member) {
        return member.broker()
                .filter(broker -> broker.view().featureLevel() == FeatureLevel.NEWEST)
                .isPresent();
    }

    private void later(Runnable then) {
        world.after(chance.nextLong(MAX_PAUSE_NANOS), then);
    }

    private void step() {
        later(this::step);
        // Keep polling even when done, because a power cut may lose writes that were not fsynced.
        if (isDone()) return;
        var old = cluster.members().stream().filter(SimulatedMember::isOld).toList();
        boolean goesBack = !hasAsked && chance.nextInt(8) == 0;
        if (goesBack) {
            cluster.situations().met(Situation.WENT_BACK);
            install(cluster.members(), true);
        } else if (!old.isEmpty()) install(old, false);
        else finish();
    }

    private void install(List<SimulatedMember> any, boolean isOld) {
        var member = any.get(chance.nextInt(any.size()));
        if (!member.isServing() || member.isLeaving()) return;
        member.isOld(isOld);
        member.machine().kill();
        cluster.restartAfter(member, RESTART_NANOS);
    }

    private void finish() {
        hasAsked = true;
        cluster.leader()
                .flatMap(SimulatedMember::broker)
                .ifPresent(broker -> broker.finishUpgrade(outcome -> {
                    switch (outcome) {
                        case UpgradeOutcome.Finished _ -> cluster.situations().met(Situation.UPGRADE_FINISHED);
                        case UpgradeOutcome.Unfinished _ -> cluster.situations().met(Situation.UPGRADE_NOT_FINISHED);
                    }
                }));
    }
}
