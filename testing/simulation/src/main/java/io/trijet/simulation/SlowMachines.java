// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.world.LinkQuality;

/// A machine whose disk or network is slow for long enough that it should give up its leaderships.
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

    private void setOutgoingQuality(SimulatedMember member, LinkQuality quality) {
        for (var other : cluster.members())
            if (other != member) cluster.network().quality(member.id(), other.id(), quality);
    }
}
