// SPDX-License-Identifier: Apache-2.0
package io.trijet.world;

import io.trijet.environment.Lane;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A lane in virtual time, on the event loop of its process.
///
/// If its process dies, its tasks are dropped and it never runs again. While the process is paused, tasks accumulate.
public final class SimulatedLane implements Lane {
    public static final int DEFAULT_CAPACITY = 10_000;

    private final World world;
    private final SimulatedLoop loop;
    private final VirtualClock clock;
    private final int capacity;
    private final Consumer<Throwable> whenFailed;
    private Consumer<Throwable> whenRequestFailed = SimulatedLane::rethrow;
    /// The head of a ring of the timers that have neither run nor been cancelled, in which a heap census finds them.
    private final Alarm alarms = new Alarm(() -> {});

    private int offered;
    private boolean isEnded;

    /// Creates a lane without a process, for tests. A task that throws fails the test.
    public SimulatedLane(World world) {
        this(world, new VirtualClock(world), DEFAULT_CAPACITY, SimulatedLane::rethrow);
    }

    /// Creates a lane with its own event loop.
    public SimulatedLane(World world, VirtualClock clock, int capacity, Consumer<Throwable> whenFailed) {
        this(new SimulatedLoop(world, clock), clock, capacity, whenFailed);
    }

    SimulatedLane(SimulatedLoop loop, VirtualClock clock, int capacity, Consumer<Throwable> whenFailed) {
        this.world = loop.world();
        this.loop = loop;
        this.clock = clock;
        this.capacity = capacity;
        this.whenFailed = whenFailed;
    }

    @Override
    public void post(Runnable task) {
        if (!isEnded) loop.post(this, task);
    }

    @Override
    public boolean offer(Runnable task) {
        if (offered >= capacity) return false;
        offered++;
        post(() -> {
            offered--;
            task.run();
        });
        return true;
    }

    @Override
    public void defer(Runnable task) {
        assert isCurrent() : "defer outside of the lane";
        loop.defer(this, task);
    }

    @Override
    public void yieldThen(Runnable rest) {
        assert isCurrent() : "yield outside of the lane";
        loop.yieldThen(this, rest);
    }

    @Override
    public Timer at(long deadlineNanos, Runnable task) {
        assert isCurrent() : "timer set outside of the lane";
        var alarm = new Alarm(task);
        alarm.link(alarms);
        alarm.event = world.at(clock.worldNanos(deadlineNanos), () -> post(alarm));
        return alarm;
    }

    @Override
    public void requestFailed(String request, Throwable fault) {
        whenRequestFailed.accept(fault);
    }

    /// Sets the handler for exceptions that fail a request, so that tests can check what a server does afterwards.
    /// The default rethrows them, which ends the lane.
    public void whenRequestFailed(Consumer<Throwable> changed) {
        whenRequestFailed = changed;
    }

    @Override
    public boolean isCurrent() {
        return world.current() == this;
    }

    /// Runs `task` immediately in its own event loop pass, for tests that call objects owned by this lane.
    public void run(Runnable task) {
        if (isEnded) throw new IllegalStateException("the lane has ended");
        loop.runNow(this, task);
    }

    /// Reads state owned by this lane, between its tasks. `reader` must not modify anything.
    public <T> T read(Supplier<T> reader) {
        var outer = world.current();
        world.current(this);
        try {
            return reader.get();
        } finally {
            world.current(outer);
        }
    }

    /// Returns the virtual time by which all effects visible to `read` have happened. It can be in the future,
    /// because a pass is executed instantly but consumes virtual time.
    public long settledNanos() {
        return Math.max(world.nanos(), loop.busyUntilNanos());
    }

    /// Runs `task` as a part of the loop's pass.
    void enter(Runnable task) {
        if (isEnded) return;
        try {
            task.run();
        } catch (NodeDied died) {
            assert isEnded : "the process died in a disk call, but its lane still runs";
        } catch (Throwable failure) {
            end();
            whenFailed.accept(failure);
        }
    }

    public boolean isEnded() {
        return isEnded;
    }

    /// Pauses the whole process.
    public void pause() {
        loop.pause();
    }

    public void resume() {
        loop.resume();
    }

    /// Blocks this lane's event loop until the simulated time `nanos`.
    public void stallUntil(long nanos) {
        loop.stallUntil(nanos);
    }

    /// Called when the process has ended. Drops the waiting tasks.
    public void end() {
        isEnded = true;
    }

    private static void rethrow(Throwable failure) {
        if (failure instanceof Error error) throw error;
        if (failure instanceof RuntimeException exception) throw exception;
        throw new AssertionError("a task threw", failure);
    }

    /// A timer. If cancelled it does not run, even if it was due and waited for a pass.
    private static final class Alarm implements Timer, Runnable {
        private final Runnable task;
        private Timer event = () -> {};
        private boolean isCancelled;
        private Alarm previous = this;
        private Alarm next = this;

        Alarm(Runnable task) {
            this.task = task;
        }

        void link(Alarm head) {
            previous = head;
            next = head.next;
            next.previous = this;
            head.next = this;
        }

        private void unlink() {
            previous.next = next;
            next.previous = previous;
            previous = next = this;
        }

        @Override
        public void run() {
            unlink();
            if (!isCancelled) task.run();
        }

        @Override
        public void cancel() {
            isCancelled = true;
            unlink();
            event.cancel();
        }
    }
}
