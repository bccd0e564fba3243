// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.simulation.PhaseCosts.Cost;
import io.trijet.simulation.PhaseCosts.Phase;
import io.trijet.simulation.checker.Violation;
import io.trijet.world.World;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Runs consecutive seeds on several threads, and returns their results in the order of the seeds.
///
/// A seed runs on one thread and shares no state with the others, so its result does not depend on the number of
/// threads. A seed that throws, exhausts memory or never ends has a result too, which says so. Owned by one thread.
final class SeedRunner implements AutoCloseable {
    /// The check that fails if a seed spins within one event. Its thread is lost, so the suite should end.
    static final String HANG = "the run ends";

    /// The number of seeds queued per thread. Seeds vary widely in cost, so threads must be able to run ahead of a
    /// slow one.
    private static final int AHEAD_PER_THREAD = 32;

    private static final long MAX_TASKS_PER_SECOND = 20_000_000;
    private static final long POLL_MILLIS = 100;
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    /// Performs a run, and reports the beginning of each phase.
    interface Simulation {
        RunResult run(World world, RunPlan plan, Consumer<Phase> began);
    }

    private final RunOptions options;
    private final Simulation simulation;
    private final int threadCount;
    private final Duration maxCpuPerEvent;
    private final ExecutorService threads;
    private final PrimitiveIterator.OfLong seeds;
    private final Queue<Job> started = new ArrayDeque<>();
    private final PhaseCosts costs = new PhaseCosts();

    SeedRunner(LongStream seeds, RunOptions options, int threadCount) {
        this(seeds, options, threadCount, SimulationRun::of, Duration.ofMinutes(2));
    }

    SeedRunner(LongStream seeds, RunOptions options, int threadCount, Simulation simulation, Duration maxCpuPerEvent) {
        this.seeds = seeds.iterator();
        this.options = options;
        this.threadCount = threadCount;
        this.simulation = simulation;
        this.maxCpuPerEvent = maxCpuPerEvent;
        threads = Executors.newFixedThreadPool(
                threadCount, Thread.ofPlatform().daemon().name("seeds-", 0).factory());
    }

    /// Waits for the result of the next seed.
    RunResult next() {
        while (started.size() / AHEAD_PER_THREAD < threadCount && seeds.hasNext()) {
            var job = new Job(seeds.nextLong());
            started.add(job);
            threads.execute(job.result);
        }
        var job = started.remove();
        try {
            return await(job);
        } catch (ExecutionException e) {
            var cause = Objects.requireNonNull(e.getCause());
            var check = cause instanceof OutOfMemoryError
                    ? "the run fits the heap, which all threads share"
                    : "unexpected exception";
            return job.failed(check, cause);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while seed " + job.seed + " ran", e);
        }
    }

    private RunResult await(Job job) throws ExecutionException, InterruptedException {
        while (true) {
            try {
                var result = job.result.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
                costs.add(job.phases);
                return result;
            } catch (TimeoutException _) {
                var hang = job.hang();
                if (hang.isPresent()) return job.failed(HANG, hang.get());
            }
        }
    }

    /// Returns the total costs of the seeds that `next` has returned.
    PhaseCosts costs() {
        return costs;
    }

    /// Cancels the seeds that have not started.
    @Override
    public void close() {
        threads.shutdownNow();
    }

    private record Running(Thread thread, World world) {}

    /// The task that runs one seed. Its worker thread owns `phases` until it is done; the runner's thread owns
    /// `seenEvents` and `seenCpuNanos`.
    private final class Job {
        private final long seed;
        private final FutureTask<RunResult> result = new FutureTask<>(this::run);
        private final PhaseCosts phases = new PhaseCosts();
        private volatile @Nullable Running running;
        private long seenEvents = -1;
        private long seenCpuNanos;

        Job(long seed) {
            this.seed = seed;
        }

        private RunResult run() {
            var world = new World(seed);
            world.limitTasksPerSecond(MAX_TASKS_PER_SECOND);
            long cpuBefore = THREADS.getCurrentThreadCpuTime();
            Supplier<Cost> total =
                    () -> new Cost(THREADS.getCurrentThreadCpuTime() - cpuBefore, world.events(), world.nanos());
            running = new Running(Thread.currentThread(), world);
            try {
                var outcome =
                        simulation.run(world, RunPlan.draw(world, options), phase -> phases.begin(phase, total.get()));
                phases.end(total.get());
                return outcome;
            } finally {
                running = null;
            }
        }

        /// Returns the seed's stack trace if it is stuck in one event. Measures CPU time, so a busy machine
        /// fails no seed. The event count is read without synchronization, since a change only needs to become
        /// visible eventually.
        Optional<Throwable> hang() {
            var now = running;
            if (now == null) return Optional.empty();
            long cpuNanos = THREADS.getThreadCpuTime(now.thread.threadId());
            if (now.world.events() != seenEvents) {
                seenEvents = now.world.events();
                seenCpuNanos = cpuNanos;
            }
            if (cpuNanos - seenCpuNanos <= maxCpuPerEvent.toNanos()) return Optional.empty();
            var place = new TimeoutException(
                    "event " + seenEvents + " took over " + maxCpuPerEvent.toSeconds() + " CPU seconds");
            place.setStackTrace(now.thread.getStackTrace());
            return Optional.of(place);
        }

        RunResult failed(String check, Throwable why) {
            var plan = RunPlan.draw(new World(seed), options);
            var violations = List.of(new Violation(check, ExceptionText.of(why)));
            return new RunResult(
                    seed, plan, violations, Optional.empty(), new Situations(), 0, RunFigures.NONE, Map.of());
        }
    }
}
