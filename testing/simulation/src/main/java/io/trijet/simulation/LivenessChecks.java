// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.simulation.checker.Violation;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// Liveness conditions, which must become true within bounded virtual time. A run cannot continue if one does not.
final class LivenessChecks {
    /// To ask after every event would cost more than most events.
    private static final long LOOK_NANOS = 7 * RunPlan.MILLI;

    /// The longer a wait lasts, the less often the condition is evaluated.
    private static final long MAX_LOOK_NANOS = 47 * RunPlan.MILLI;

    private final SimulatedCluster cluster;

    LivenessChecks(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    void demand(String what, long withinNanos, BooleanSupplier holds) {
        demand(what, withinNanos, holds, () -> 0);
    }

    /// The time starts again whenever `progress` rises. It must count work of which there is a finite amount.
    void demand(String what, long withinNanos, BooleanSupplier holds, LongSupplier progress) {
        var world = cluster.world();
        long endNanos = world.nanos() + withinNanos;
        long pauseNanos = LOOK_NANOS;
        long reached = progress.getAsLong();
        while (!holds.getAsBoolean()) {
            if (progress.getAsLong() > reached) {
                reached = progress.getAsLong();
                endNanos = world.nanos() + withinNanos;
            }
            if (world.nanos() >= endNanos)
                throw new Unmet(
                        what,
                        "not within " + withinNanos / RunPlan.SECOND + " virtual seconds: " + MemberStates.of(cluster));
            world.runFor(pauseNanos);
            pauseNanos = Math.min(pauseNanos + RunPlan.MILLI, MAX_LOOK_NANOS);
        }
    }

    /// A demand was not met.
    static final class Unmet extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final String check;

        Unmet(String check, String what) {
            super(what);
            this.check = check;
        }

        Violation violation() {
            return new Violation(check, String.valueOf(getMessage()));
        }
    }
}
