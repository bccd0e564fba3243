// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// Injects a fault at the moment when something rare begins, such as a snapshot or a repair. These last milliseconds,
/// so a fault at a random time almost never meets one.
///
/// It uses only the kinds of faults that the run has, under the same rules as `FaultSchedule`.
final class AimedFaults extends FaultSource {
    /// The kinds of faults that can be aimed.
    static final List<Fault> KINDS =
            List.of(Fault.CRASH_IN_CALL, Fault.DISK_FULL, Fault.POWER_CUT, Fault.ISOLATE, Fault.WIPE, Fault.ROT_LIVE);

    /// The limit for each `Beginning`, so that a node that repeats its work after each fault finishes it at last.
    private static final int MAX_STRIKES = 3;

    private final List<Fault> kinds;
    private final MachineFailures machines = new MachineFailures(this);
    private final DiskFailures disks = new DiskFailures(machines);
    private final DamagedLogs logs = new DamagedLogs(machines);
    private final Map<Beginning, Integer> strikeCounts = new EnumMap<>(Beginning.class);

    AimedFaults(FaultInjector injector, SimulatedCluster cluster) {
        super(injector, cluster, cluster.world().random("aimed faults"));
        kinds = KINDS.stream().filter(cluster.plan().faults()::contains).toList();
    }

    void start() {
        if (!kinds.isEmpty()) new Beginnings(cluster, this::began).start();
    }

    private void began(Beginning beginning, SimulatedMember member) {
        if (isOver() || chance.nextInt(beginning.oneIn()) > 0) return;
        if (strikeCounts.merge(beginning, 1, Integer::sum) > MAX_STRIKES) return;
        met(Situation.FAULT_AIMED);
        if (beginning == Beginning.RECOVERY) {
            machines.cutPowerInCall(member, 1 + chance.nextInt(2));
            return;
        }
        var fault = kinds.get(chance.nextInt(kinds.size()));
        var victim = chance.nextInt(5) > 0 ? member : any();
        if (fault == Fault.CRASH_IN_CALL) machines.crashInCall(victim, chance.nextBoolean() ? 0 : chance.nextInt(12));
        else world.after(delayNanos(), () -> strike(fault, victim));
    }

    /// Returns 0 half of the time, which is right after the node's current task, and otherwise up to a quarter second.
    private long delayNanos() {
        return chance.nextBoolean() ? 0 : chance.nextLong(RunPlan.MILLI << chance.nextInt(9));
    }

    private void strike(Fault fault, SimulatedMember victim) {
        if (isOver()) return;
        switch (fault) {
            case DISK_FULL -> disks.fill(victim);
            case POWER_CUT -> machines.cutPower(victim);
            case ISOLATE -> new NetworkFailures(this).isolate(victim);
            case WIPE -> disks.wipeIfOthersAreHealthy(victim);
            case ROT_LIVE -> logs.rotUnindexed(victim);
            default -> throw new AssertionError(fault + " cannot be aimed");
        }
    }
}
