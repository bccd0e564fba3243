// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// Injects a fault at the moment when something rare begins, such as a snapshot or a repair. These last milliseconds,
/// so a fault at a random time almost never meets one.
///
/// It uses only the kinds of faults that the run has, under the same rules as `FaultSchedule`.
final class AimedFaults extends FaultSource {
    /// The limit until the cluster is healthy again, so that a node that repeats its work after each fault finishes it.
    private static final int MAX_STRIKES = 4;

    /// The kinds that leave the node running, and so may strike more often.
    private static final Set<Fault> MILD = Set.of(Fault.DISK_FULL, Fault.ROT_LIVE);

    private static final int MAX_MILD_STRIKES = 40;

    /// The time in which retention cuts the log, so that a replica that has lost its own needs a snapshot.
    private static final long CALM_NANOS = 3 * RunPlan.SECOND;

    private static final long POLL_NANOS = 100 * RunPlan.MILLI;
    private static final Set<Fault> CAUSES = Set.of(Fault.WIPE, Fault.STAY_AWAY, Fault.ROT_LIVE);

    private final List<Fault> kinds;
    private final List<Fault> causes;
    private final Set<Beginning> targets = EnumSet.noneOf(Beginning.class);
    private final Fault usualKind = Aim.draw(world).strike();
    private final MachineFailures machines = MachineFailures.withShortOutages(this);
    private final DiskFailures disks = new DiskFailures(machines);
    private final DamagedLogs logs = new DamagedLogs(machines);
    private int strikeCount;

    AimedFaults(FaultInjector injector, SimulatedCluster cluster) {
        super(injector, cluster, cluster.world().random("aimed faults"));
        kinds = cluster.plan().faults().stream().filter(Aim::canStrike).toList();
        causes = cluster.plan().faults().stream().filter(CAUSES::contains).toList();
        // Most runs spare each frequent beginning, or the cluster would never be healthy enough for the rare ones.
        for (var beginning : Beginning.values())
            if (beginning.oneIn() <= 2 || MILD.contains(usualKind) || chance.nextInt(3) == 0) targets.add(beginning);
    }

    void start() {
        world.after(CALM_NANOS, () -> {
            if (!kinds.isEmpty()) new Beginnings(cluster, this::began).start();
            provoke();
        });
    }

    /// Makes a replica need a snapshot or a repair, whenever the cluster has recovered from the last time.
    private void provoke() {
        if (isOver()) return;
        boolean isHealthy = cluster.isHealthy();
        if (isHealthy) strikeCount = 0;
        if (isHealthy && !causes.isEmpty()) {
            switch (causes.get(chance.nextInt(causes.size()))) {
                case WIPE -> loseData();
                case ROT_LIVE -> logs.rotLive(injector.corruptedMember().orElseGet(this::any));
                default -> new LongAbsence(this).begin(any());
            }
        }
        world.after(isHealthy ? RunPlan.SECOND : POLL_NANOS, this::provoke);
    }

    private void loseData() {
        if (chance.nextBoolean()) disks.loseCheckpoints(any());
        else disks.wipeIfOthersAreHealthy(any());
    }

    private void began(Beginning beginning, SimulatedMember member) {
        if (isOver() || !targets.contains(beginning) || chance.nextInt(beginning.oneIn()) > 0) return;
        if (beginning == Beginning.RECOVERY) {
            machines.cutPowerAfterDeletion(member);
            return;
        }
        boolean isUsual = kinds.contains(usualKind) && chance.nextInt(5) > 0;
        var fault = isUsual ? usualKind : kinds.get(chance.nextInt(kinds.size()));
        // A crash is to interrupt the changes to the disk, which begin only after the snapshot has arrived.
        boolean isTooEarly = fault == Fault.CRASH_IN_CALL && beginning == Beginning.SNAPSHOT;
        if (isTooEarly || strikeCount >= maxStrikes(fault, beginning)) return;
        strikeCount++;
        met(Situation.FAULT_AIMED);
        // The steps that need space follow these beginnings within a millisecond.
        boolean isBrief = beginning == Beginning.REPLICA_DELETION || beginning == Beginning.CATCH_UP;
        if (isBrief && usualKind == Fault.DISK_FULL && kinds.contains(usualKind)) {
            world.after(0, () -> strike(usualKind, member));
            return;
        }
        var victim = chance.nextInt(8) > 0 ? member : any();
        if (fault == Fault.CRASH_IN_CALL) machines.crashInCall(victim, chance.nextInt(6) > 0 ? 0 : chance.nextInt(12));
        else world.after(delayNanos(), () -> strike(fault, victim));
    }

    /// Returns the limit of strikes. The later steps of an install have a higher one, or the first would use it up.
    private static int maxStrikes(Fault fault, Beginning beginning) {
        if (MILD.contains(fault)) return MAX_MILD_STRIKES;
        return beginning == Beginning.LOG_RESET && fault == Fault.CRASH_IN_CALL ? 3 * MAX_STRIKES : MAX_STRIKES;
    }

    /// Returns 0 half of the time, which is right after the node's current task, and otherwise up to a quarter second.
    private long delayNanos() {
        return chance.nextBoolean() ? 0 : chance.nextLong(RunPlan.MILLI << chance.nextInt(9));
    }

    private void strike(Fault fault, SimulatedMember victim) {
        if (isOver()) return;
        switch (fault) {
            case DISK_FULL -> {
                if (chance.nextInt(3) == 0) disks.fillRepeatedly(victim);
                else disks.fillBriefly(victim);
            }
            case POWER_CUT -> machines.cutPower(victim);
            case ISOLATE -> new NetworkFailures(this).isolate(victim);
            case WIPE -> disks.wipeIfOthersAreHealthy(victim);
            case ROT_LIVE -> logs.rotUnindexed(victim);
            default -> throw new AssertionError(fault + " cannot be aimed");
        }
    }
}
