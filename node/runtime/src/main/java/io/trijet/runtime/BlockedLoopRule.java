// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import java.time.Duration;

/// Decides when an event loop counts as blocked. Pure.
///
/// A loop is blocked if it has work but is waiting in the kernel, usually for a disk write that does not complete. A
/// loop that is running or waiting for a CPU is merely busy: on a starved machine clients are served no better
/// elsewhere.
final class BlockedLoopRule {
    private static final long HUNG_WAITING_NANOS = 400_000_000L;
    private static final long HUNG_SILENT_NANOS = 2_000_000_000L;

    private BlockedLoopRule() {}

    /// One periodic check of an event loop. `hasRun` is true if the loop ran its probe task, and `isRunnable` if
    /// its thread is running or waiting for a CPU. `awakeNanos` is the time since the previous check, excluding
    /// long process pauses.
    record Observation(boolean hasRun, boolean isRunnable, long awakeNanos) {}

    /// How long a loop must stall to count as blocked, and how long it must run to count as recovered.
    public record Thresholds(Duration blocked, Duration running) {
        public Thresholds {
            if (!blocked.isPositive() || !running.isPositive())
                throw new IllegalArgumentException("must be above 0: " + blocked + ", " + running);
        }
    }

    /// The state of an event loop. `contraryNanos` measures progress towards the opposite state: how long a healthy
    /// loop has been stalled, or a blocked one has been running again.
    record State(boolean isBlocked, long contraryNanos) {
        static final State AT_START = new State(false, 0);
    }

    /// Returns whether an event loop should be reported as hung to a load balancer. It is hung if it has been
    /// waiting in the kernel for too long. It is also hung if it has run no probe task for much longer, which
    /// catches infinite loops.
    static boolean isHung(State state, long silentNanos) {
        return state.isBlocked || state.contraryNanos >= HUNG_WAITING_NANOS || silentNanos >= HUNG_SILENT_NANOS;
    }

    static State next(State before, Observation observation, Thresholds thresholds) {
        return before.isBlocked ? blocked(before, observation, thresholds) : running(before, observation, thresholds);
    }

    private static State running(State before, Observation observation, Thresholds thresholds) {
        if (observation.hasRun) return State.AT_START;
        long still = before.contraryNanos + (observation.isRunnable ? 0 : observation.awakeNanos);
        return still >= thresholds.blocked.toNanos() ? new State(true, 0) : new State(false, still);
    }

    private static State blocked(State before, Observation observation, Thresholds thresholds) {
        if (!observation.hasRun) return new State(true, 0);
        long running = before.contraryNanos + observation.awakeNanos;
        return running >= thresholds.running.toNanos() ? State.AT_START : new State(true, running);
    }
}
