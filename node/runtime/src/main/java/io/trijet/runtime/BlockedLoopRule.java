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

    /// One observation, `awakeNanos` after the previous one: whether the loop has run a probe since then, and
    /// whether its thread is running or waiting for a processor.
    record Observation(boolean hasRun, boolean isRunnable, long awakeNanos) {}

    /// How long a loop must stall to count as blocked, and how long it must run to count as recovered.
    public record Thresholds(Duration blocked, Duration running) {
        public Thresholds {
            if (!blocked.isPositive() || !running.isPositive())
                throw new IllegalArgumentException("must be above 0: " + blocked + ", " + running);
        }
    }

    /// The state of a loop. `contraryNanos` is how long the observations have contradicted `isBlocked`.
    record State(boolean isBlocked, long contraryNanos) {
        static final State AT_START = new State(false, 0);
    }

    /// Returns whether a loop that has run no task for `silentNanos` should be reported as hung to a load balancer.
    /// A spinning loop never counts as blocked, so a long enough silence is sufficient by itself.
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
