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

    /// One observation, `awakeNanos` after the previous one: whether the loop has run since then, and whether
    /// its thread is ready to run without a processor.
    record Look(boolean hasRun, boolean isRunnable, long awakeNanos) {}

    /// Times that a loop must stand still to count as blocked, and run to count as running again.
    public record Thresholds(Duration blocked, Duration running) {
        public Thresholds {
            if (!blocked.isPositive() || !running.isPositive())
                throw new IllegalArgumentException("must be above 0: " + blocked + ", " + running);
        }
    }

    /// State of a loop. `contraryNanos`: for how long the observations have contradicted it.
    record State(boolean isBlocked, long contraryNanos) {
        static final State AT_START = new State(false, 0);
    }

    /// Whether a load balancer should give up a loop that has run no task for `silentNanos`. One that spins is never
    /// blocked, so silence alone counts in the end.
    static boolean isHung(State state, long silentNanos) {
        return state.isBlocked || state.contraryNanos >= HUNG_WAITING_NANOS || silentNanos >= HUNG_SILENT_NANOS;
    }

    static State next(State before, Look look, Thresholds thresholds) {
        return before.isBlocked ? blocked(before, look, thresholds) : running(before, look, thresholds);
    }

    private static State running(State before, Look look, Thresholds thresholds) {
        if (look.hasRun) return State.AT_START;
        long still = before.contraryNanos + (look.isRunnable ? 0 : look.awakeNanos);
        return still >= thresholds.blocked.toNanos() ? new State(true, 0) : new State(false, still);
    }

    private static State blocked(State before, Look look, Thresholds thresholds) {
        if (!look.hasRun) return new State(true, 0);
        long running = before.contraryNanos + look.awakeNanos;
        return running >= thresholds.running.toNanos() ? State.AT_START : new State(true, running);
    }
}
