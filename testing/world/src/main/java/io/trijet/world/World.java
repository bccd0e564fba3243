// SPDX-License-Identifier: Apache-2.0
package io.trijet.world;

import io.trijet.environment.Lane;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/// Discrete-event simulator: one queue of events, ordered by virtual time, then by the order in which they
/// were scheduled.
///
/// Time jumps from event to event. Owned by one thread. The same seed and the same calls give the same events;
/// `traceHash` shows whether two runs were identical.
public final class World {
    private static final long FNV_PRIME = 0x100000001b3L;
    private static final long SECOND = 1_000_000_000;

    private final long seed;
    private final PriorityQueue<ScheduledEvent> future = new PriorityQueue<>();
    // The events scheduled for the current instant. They are frequent and already in order, so they bypass the
    // priority queue.
    private final ArrayDeque<ScheduledEvent> immediate = new ArrayDeque<>();
    private final List<Runnable> invariants = new ArrayList<>();
    private final List<Observer> observers = new ArrayList<>();
    private final CRC32 checksum = new CRC32();
    private long nextObservationNanos = Long.MAX_VALUE;
    private long maxTasksPerSecond = Long.MAX_VALUE;
    private long secondEndNanos;
    private long tasksInSecond;
    private long nowNanos;
    private long spentNanos;
    private boolean isRunning;
    private long order;
    private long events;
    private long traceHash = 0xcbf29ce484222325L;
    // The lane whose task runs now; null while the world itself or a test runs.
    private @Nullable SimulatedLane current;

    public World(long seed) {
        this.seed = seed;
    }

    public long seed() {
        return seed;
    }

    /// Returns the virtual time, including the time that the running task has spent on disk I/O.
    public long nanos() {
        return nowNanos + spentNanos;
    }

    /// Creates a random generator from the seed and this name. Drawing numbers from one generator does not affect
    /// another.
    public RandomGenerator random(String name) {
        long mixed = seed * 0x9E3779B97F4A7C15L + 0x632BE59BD9B4E019L;
        for (int i = 0; i < name.length(); i++) mixed = (mixed ^ name.charAt(i)) * FNV_PRIME;
        return new SplittableRandom(mixed ^ (mixed >>> 29));
    }

    /// Schedules `task` for `atNanos`, or for now if that is past, after everything already scheduled for that
    /// instant.
    public Lane.Timer at(long atNanos, Runnable task) {
        var event = new ScheduledEvent(Math.max(atNanos, nanos()), order++, task);
        if (event.atNanos == nowNanos) immediate.add(event);
        else future.add(event);
        return event;
    }

    public Lane.Timer after(long delayNanos, Runnable task) {
        return at(nanos() + delayNanos, task);
    }

    /// Runs `check` after every event; it throws if an invariant is broken.
    public void invariant(Runnable check) {
        invariants.add(check);
    }

    /// Runs `observer` between events, about every `intervalNanos`. It adds no event and must only read, so the run is
    /// the same with and without it.
    public void observe(long intervalNanos, Runnable observer) {
        observers.add(new Observer(intervalNanos, observer));
        nextObservationNanos = nowNanos;
    }

    private void runObservers() {
        long scheduled = order;
        long nanos = nowNanos;
        nextObservationNanos = Long.MAX_VALUE;
        for (var observer : observers) {
            if (observer.dueNanos <= nanos) {
                observer.dueNanos = nanos + observer.intervalNanos;
                observer.task.run();
            }
            nextObservationNanos = Math.min(nextObservationNanos, observer.dueNanos);
        }
        assert order == scheduled && nowNanos == nanos : "an observer scheduled an event or spent time";
    }

    /// Makes `step` throw once more than `max` events and lane tasks have run within one virtual second, which ends a
    /// run that would otherwise spin forever.
    public void limitTasksPerSecond(long max) {
        maxTasksPerSecond = max;
    }

    void countTask(Runnable task) {
        if (nanos() >= secondEndNanos) {
            secondEndNanos = nanos() + SECOND;
            tasksInSecond = 0;
        }
        if (++tasksInSecond > maxTasksPerSecond)
            throw new IllegalStateException(
                    "livelock: more than " + maxTasksPerSecond + " tasks in one virtual second, the last from "
                            + task.getClass().getNestHost().getSimpleName());
    }

    /// Runs all events up to and including `endNanos`, then sets the time to it.
    public void runUntil(long endNanos) {
        var next = earliest().peek();
        while (next != null && next.atNanos <= endNanos) {
            step();
            next = earliest().peek();
        }
        nowNanos = Math.max(nowNanos, endNanos);
    }

    public void runFor(long nanos) {
        runUntil(nowNanos + nanos);
    }

    /// Runs events until `condition` holds, for at most `limitNanos`. Returns false on timeout.
    public boolean runUntil(BooleanSupplier condition, long limitNanos) {
        long endNanos = nowNanos + limitNanos;
        while (!condition.getAsBoolean()) {
            var next = earliest().peek();
            if (next == null || next.atNanos > endNanos) {
                nowNanos = Math.max(nowNanos, endNanos);
                return condition.getAsBoolean();
            }
            step();
        }
        return true;
    }

    /// Runs the next event. Returns false if no event is left.
    public boolean step() {
        var next = earliest().poll();
        if (next == null) return false;
        if (next.isCancelled) return true;
        nowNanos = Math.max(nowNanos, next.atNanos);
        events++;
        countTask(next.task);
        trace(next.atNanos);
        isRunning = true;
        try {
            next.task.run();
        } finally {
            isRunning = false;
            spentNanos = 0;
        }
        for (int i = 0; i < invariants.size(); i++) invariants.get(i).run();
        if (nowNanos >= nextObservationNanos) runObservers();
        return true;
    }

    /// Returns the queue that holds the next event.
    private Queue<ScheduledEvent> earliest() {
        var first = immediate.peek();
        var other = future.peek();
        return first == null || (other != null && other.compareTo(first) < 0) ? future : immediate;
    }

    /// Returns the number of events run so far.
    public long events() {
        return events;
    }

    /// Returns a hash of the run so far. Equal hashes indicate identical runs.
    public long traceHash() {
        return traceHash;
    }

    /// Adds a value to the hash, so that a difference between runs shows.
    public void trace(long value) {
        traceHash = (traceHash ^ value) * FNV_PRIME;
        traceHash ^= traceHash >>> 32;
    }

    /// Adds the bytes to the trace hash as a CRC-32, which is much faster than mixing them in a loop. CRC32C would
    /// be the same for all records that end with their own CRC32C.
    void trace(byte[] bytes) {
        checksum.reset();
        checksum.update(bytes);
        trace((long) bytes.length << 32 | checksum.getValue());
    }

    /// Charges virtual time to the running task, which delays everything that it does afterwards.
    public void spend(long nanos) {
        if (isRunning) spentNanos += nanos;
        else nowNanos += nanos;
    }

    @Nullable
    SimulatedLane current() {
        return current;
    }

    void current(@Nullable SimulatedLane lane) {
        current = lane;
    }

    private static final class Observer {
        private final long intervalNanos;
        private final Runnable task;
        private long dueNanos;

        Observer(long intervalNanos, Runnable task) {
            this.intervalNanos = intervalNanos;
            this.task = task;
        }
    }

    /// A scheduled event.
    private static final class ScheduledEvent implements Comparable<ScheduledEvent>, Lane.Timer {
        private final long atNanos;
        private final long order;
        private final Runnable task;
        private boolean isCancelled;

        ScheduledEvent(long atNanos, long order, Runnable task) {
            this.atNanos = atNanos;
            this.order = order;
            this.task = task;
        }

        @Override
        public void cancel() {
            isCancelled = true;
        }

        @Override
        public int compareTo(ScheduledEvent other) {
            int byTime = Long.compare(atNanos, other.atNanos);
            return byTime != 0 ? byTime : Long.compare(order, other.order);
        }
    }
}
