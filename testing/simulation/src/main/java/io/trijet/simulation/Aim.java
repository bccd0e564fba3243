// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.world.World;
import java.util.List;
import java.util.Set;

/// What a run with `Fault.AIMED` concentrates on: the fault that strikes most often, and whether replicas need
/// repairs or new copies. A run cannot have many of both, because the cluster survives only one bad disk at a time.
record Aim(Fault strike, boolean hasCorruption) {
    /// The kinds of faults that can be aimed, each as often as it is to be drawn.
    private static final List<Fault> STRIKES = List.of(
            Fault.CRASH_IN_CALL,
            Fault.CRASH_IN_CALL,
            Fault.CRASH_IN_CALL,
            Fault.CRASH_IN_CALL,
            Fault.CRASH_IN_CALL,
            Fault.DISK_FULL,
            Fault.DISK_FULL,
            Fault.DISK_FULL,
            Fault.DISK_FULL,
            Fault.DISK_FULL,
            Fault.DISK_FULL,
            Fault.ROT_LIVE,
            Fault.ROT_LIVE,
            Fault.WIPE,
            Fault.WIPE,
            Fault.WIPE,
            Fault.POWER_CUT,
            Fault.ISOLATE);

    static Aim draw(World world) {
        var chance = world.random("aim");
        var strike = STRIKES.get(chance.nextInt(STRIKES.size()));
        return new Aim(strike, strike == Fault.ROT_LIVE || (strike != Fault.WIPE && chance.nextInt(3) == 0));
    }

    static boolean canStrike(Fault fault) {
        return STRIKES.contains(fault);
    }

    /// Adds the strike, and the faults that cause snapshots and repairs, to the kinds of a run.
    void provoke(Set<Fault> faults) {
        faults.removeIf(Fault::destroysReplicaData);
        faults.addAll(List.of(strike, Fault.STAY_AWAY));
        if (hasCorruption) faults.addAll(List.of(Fault.ROT_LIVE, Fault.UNREADABLE_SECTOR));
        else faults.addAll(List.of(Fault.WIPE, Fault.OLD_COPY));
    }
}
