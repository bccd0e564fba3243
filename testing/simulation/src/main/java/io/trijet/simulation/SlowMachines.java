// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.world.LinkQuality;

/// A machine whose disk, network or processor is slow, often for long enough that it should give up its leaderships.
final class SlowMachines extends FaultSource {
    SlowMachines(FaultSource kind) {
        super(kind);
    }

    void inject(SimulatedMember member) {
        met(Situation.SLOWED);
        long late = (60 + chance.nextInt(140)) * RunPlan.MILLI;
        long over = world.nanos() + 4 * RunPlan.SECOND + upTo(8_000);
        if (chance.nextBoolean()) {
            member.machine().disk().faults().slowUntil(over, late);
            return;
        }
        var usual = cluster.plan().intensity().members();
        setOutgoingQuality(member, usual.withDelay(late, usual.meanExtraNanos()));
        world.at(over, () -> {
            if (!isOver()) setOutgoingQuality(member, usual);
        });
    }

    /// Makes the member's work slow until the repair. A real node needs about 1 µs per KiB, so a log then takes as
    /// long as one that is 16 to 1,000 times as large.
    void slowDownWork(SimulatedMember member) {
        met(Situation.WORK_SLOWED);
        workTakes(member, cluster, 250_000L << chance.nextInt(5), 16_000L << chance.nextInt(7));
    }

    static void restoreWork(SimulatedMember member, SimulatedCluster cluster) {
        workTakes(member, cluster, 0, 0);
    }

    private static void workTakes(SimulatedMember member, SimulatedCluster cluster, long stepNanos, long nanosPerKib) {
        member.machine().stepTakes(stepNanos);
        member.machine().disk().workTakes(nanosPerKib);
        cluster.network().workTakes(member.id(), nanosPerKib);
    }

    private void setOutgoingQuality(SimulatedMember member, LinkQuality quality) {
        for (var other : cluster.members())
            if (other != member) cluster.network().quality(member.id(), other.id(), quality);
    }
}
