// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.simulation.checker.Violation;
import java.util.function.BooleanSupplier;

/// Liveness conditions, which must become true within bounded virtual time. A run cannot continue if one does not.
final class LivenessChecks {
    /// The initial polling interval. Evaluating the condition after every event would cost more than most events.
    private static final long MIN_POLL_NANOS = 7 * RunPlan.MILLI;

    /// The maximum polling interval. The interval grows during a wait.
    private static final long MAX_POLL_NANOS = 47 * RunPlan.MILLI;

    private final SimulatedCluster cluster;

    LivenessChecks(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    /// Advances time until the condition holds, or throws `Unmet` on timeout.
    void await(String what, long timeoutNanos, BooleanSupplier holds) {
        var world = cluster.world();
        long endNanos = world.nanos() + timeoutNanos;
        long pauseNanos = MIN_POLL_NANOS;
        while (!holds.getAsBoolean()) {
            if (world.nanos() >= endNanos)
                throw new Unmet(
                        what,
                        "not within " + timeoutNanos / RunPlan.SECOND + " virtual seconds: "
                                + MemberStates.of(cluster));
            world.runFor(pauseNanos);
            pauseNanos = Math.min(pauseNanos + RunPlan.MILLI, MAX_POLL_NANOS);
        }
    }

    /// Thrown when a required condition is not met; ends the run.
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
