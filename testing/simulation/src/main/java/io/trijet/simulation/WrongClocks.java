// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.replication.ReplicationMode;
import io.trijet.world.VirtualClock;
import java.util.random.RandomGenerator;

/// Machines whose wall clocks are wrong, by seconds or by months. If there are other machines to compare with, most
/// clocks are correct at any time.
final class WrongClocks extends FaultSource {
    private static final long MIN_MILLIS = 2_000;
    /// The bound on how often `MIN_MILLIS` is doubled for a clock error; this many doublings are 97 days.
    private static final int MAX_DOUBLINGS = 22;

    WrongClocks(FaultSource kind) {
        super(kind);
    }

    /// Returns true if leaders can always learn the true time from a majority of correct clocks.
    static boolean isTimeKnown(RunPlan plan) {
        boolean isAnyWrong = plan.faults().contains(Fault.WRONG_CLOCK);
        return !plan.faults().contains(Fault.CLOCK_JUMP) && (!isAnyWrong || plan.mode() == ReplicationMode.RAFT);
    }

    /// Returns how many clocks may be wrong at once, based on the cluster's initial size.
    static int max(RunPlan plan) {
        return Math.max(1, (plan.initialMembers() - 1) / 2);
    }

    static void set(VirtualClock clock, RandomGenerator chance) {
        long millis = MIN_MILLIS + chance.nextLong(MIN_MILLIS << chance.nextInt(MAX_DOUBLINGS));
        clock.setWall(chance.nextInt(3) == 0 ? -millis : millis);
    }

    /// Corrects the member's clock or sets it to a wrong time. Half of the time it also restarts the process.
    void inject(SimulatedMember member, MachineFailures machines) {
        long wrong = cluster.members().stream()
                .filter(each -> !each.machine().clock().isWallRight())
                .count();
        var clock = member.machine().clock();
        boolean isPutRight = !clock.isWallRight() && chance.nextBoolean();
        if (isPutRight) {
            clock.setWall(0);
            met(Situation.CLOCK_PUT_RIGHT);
        } else if (!clock.isWallRight() || wrong < max(cluster.plan())) {
            set(clock, chance);
            met(Situation.CLOCK_SET_WRONG);
        }
        if (chance.nextBoolean()) machines.kill(member);
    }
}
