// SPDX-License-Identifier: Apache-2.0
package io.trijet.world;

import io.trijet.environment.Clock;
import io.trijet.environment.YieldedTasks;
import java.util.ArrayDeque;

/// An event loop of one process in virtual time. Lanes of the process share it, as they do in the server.
///
/// A pass runs the ready tasks, the tasks that those post, one turn of yielded tasks, and the deferred tasks. The time
/// that a pass takes delays everything else on the loop: whatever arrives meanwhile waits for the next pass. Like
/// Netty's loop, it ends a pass early only once its tasks have run for `LONGEST_PASS_NANOS`.
final class SimulatedLoop {
    static final long LONGEST_PASS_NANOS = 1_000_000_000;

    private final World world;
    private final ArrayDeque<Task> ready = new ArrayDeque<>();
    private final ArrayDeque<Task> deferred = new ArrayDeque<>();
    private final YieldedTasks yielded;
    private boolean isScheduled;
    private boolean isPaused;
    private long busyUntilNanos;
    private long stepNanos;

    /// A task of one lane.
    private record Task(SimulatedLane lane, Runnable work) {}

    SimulatedLoop(World world, Clock clock) {
        this.world = world;
        yielded = new YieldedTasks(clock);
    }

    World world() {
        return world;
    }

    void post(SimulatedLane lane, Runnable work) {
        ready.add(new Task(lane, work));
        schedule();
    }

    void defer(SimulatedLane lane, Runnable work) {
        deferred.add(new Task(lane, work));
    }

    void yieldThen(SimulatedLane lane, Runnable rest) {
        var task = new Task(lane, rest);
        yielded.add(() -> {
            world.spend(stepNanos);
            run(task);
        });
        schedule();
    }

    /// Sets the processor time of each task that continues long work after a yield.
    void stepTakes(long nanos) {
        stepNanos = nanos;
    }

    long busyUntilNanos() {
        return busyUntilNanos;
    }

    void pause() {
        isPaused = true;
    }

    void resume() {
        isPaused = false;
        schedule();
    }

    /// Blocks this loop until the simulated time `nanos`. The process's other loops keep running.
    void stallUntil(long nanos) {
        busyUntilNanos = Math.max(busyUntilNanos, nanos);
    }

    /// Runs `task` at once as a pass of its own.
    void runNow(SimulatedLane lane, Runnable task) {
        var outer = world.current();
        world.current(lane);
        try {
            task.run();
            runDeferred();
        } finally {
            world.current(outer);
        }
        schedule();
    }

    private void schedule() {
        boolean isIdle = ready.isEmpty() && deferred.isEmpty() && yielded.isEmpty();
        if (isIdle || isScheduled || isPaused) return;
        isScheduled = true;
        world.at(busyUntilNanos, this::pass);
    }

    private void pass() {
        if (isPaused || world.nanos() < busyUntilNanos) {
            isScheduled = false;
            schedule();
            return;
        }
        long beginNanos = world.nanos();
        try {
            boolean hasYielded = !yielded.isEmpty();
            runReady(beginNanos);
            if (hasYielded) {
                yielded.takeTurn();
                runReady(beginNanos);
            }
            runDeferred();
        } finally {
            // Tasks posted during this pass must wait until it ends.
            busyUntilNanos = world.nanos();
            isScheduled = false;
            schedule();
        }
    }

    private void runReady(long beginNanos) {
        while (!ready.isEmpty() && world.nanos() - beginNanos < LONGEST_PASS_NANOS) run(ready.remove());
    }

    private void runDeferred() {
        for (int batch = deferred.size(); batch > 0; batch--) run(deferred.remove());
    }

    private void run(Task task) {
        world.countTask(task.work);
        var outer = world.current();
        world.current(task.lane);
        try {
            task.lane.enter(task.work);
        } finally {
            world.current(outer);
        }
    }
}
