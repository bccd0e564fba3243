// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

import java.util.ArrayDeque;

/// Queue of an event loop's tasks that have yielded. Decides how long they run before the loop polls its sockets and
/// timers again.
///
/// Both event loops, the real and the simulated one, give these tasks one turn per pass, after all tasks that were
/// ready. A turn lasts half as long as all other work since the previous turn, within bounds, so that neither side
/// starves the other. Oldest first; a task that yields again goes to the back, so long-running tasks share a turn.
/// Owned by the loop's thread.
public final class YieldedTasks {
    /// The minimum time slice for yielded tasks, even if the loop has little else to do.
    static final long SHORTEST_TURN_NANOS = 1_000_000;

    /// The maximum time slice for yielded tasks, however busy the loop is: a small fraction of a heartbeat
    /// interval.
    static final long LONGEST_TURN_NANOS = 10_000_000;

    private final Clock clock;
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private long lastTurnEndNanos;

    public YieldedTasks(Clock clock) {
        this.clock = clock;
    }

    public boolean isEmpty() {
        return tasks.isEmpty();
    }

    public void add(Runnable task) {
        if (tasks.isEmpty()) lastTurnEndNanos = clock.nanos();
        tasks.add(task);
    }

    /// Runs at least one queued task, and continues until the time slice ends.
    public void takeTurn() {
        long beginNanos = clock.nanos();
        long elsewhereNanos = beginNanos - lastTurnEndNanos;
        long turnNanos = Math.clamp(elsewhereNanos / 2, SHORTEST_TURN_NANOS, LONGEST_TURN_NANOS);
        do {
            var next = tasks.poll();
            if (next == null) break;
            next.run();
            lastTurnEndNanos = clock.nanos();
        } while (lastTurnEndNanos - beginNanos < turnNanos);
    }
}
