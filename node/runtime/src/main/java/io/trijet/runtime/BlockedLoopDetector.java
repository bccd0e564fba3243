// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.netty.channel.SingleThreadEventLoop;
import io.trijet.environment.Clock;
import io.trijet.runtime.BlockedLoopRule.Thresholds;
import io.trijet.runtime.KernelThread.State;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects blocked event loops from a dedicated thread. A loop may hang in a disk write, a page fault, or any other
/// call that does not return. The reaction runs on the detector's thread, because the loop cannot run it.
///
/// Every 100 ms each loop is asked to run a task. `silentNanos` and `isInKernel` may be called from any thread and need
/// no loop. Time during which the whole process was paused does not count.
public final class BlockedLoopDetector implements AutoCloseable {
    static final Duration INTERVAL = Duration.ofMillis(100);
    private static final long LONGEST_STEP_NANOS = 2 * INTERVAL.toNanos();
    private static final Logger LOG = LoggerFactory.getLogger(BlockedLoopDetector.class);

    private final Clock clock;
    private final Thresholds thresholds;
    private final Reaction reaction;
    private final List<Watched> loops;
    private final Thread thread =
            Thread.ofPlatform().name("blocked-loops").daemon(true).unstarted(this::run);

    /// The callbacks for when a loop becomes blocked, and when all loops run again. They run on the detector's
    /// thread, and must not wait for a loop or a disk.
    public record Reaction(Runnable blocked, Runnable running) {}

    /// A monitored event loop. The loop's thread runs the probe tasks, and the detector's thread updates the state.
    private static final class Watched {
        private final SingleThreadEventLoop loop;
        private volatile BlockedLoopRule.State state = BlockedLoopRule.State.AT_START;
        private volatile boolean isProbePending;
        private volatile long ranNanos;
        /// The loop's kernel thread; null until the loop has run its first probe.
        private volatile @Nullable KernelThread thread;

        private Watched(SingleThreadEventLoop loop, long nowNanos) {
            this.loop = loop;
            this.ranNanos = nowNanos;
        }

        private void probe(Clock clock) {
            isProbePending = true;
            loop.execute(() -> {
                if (thread == null) thread = KernelThread.current();
                ranNanos = clock.nanos();
                isProbePending = false;
            });
        }

        private State kernelState() {
            var known = thread;
            return known == null ? State.UNKNOWN : known.state();
        }
    }

    private BlockedLoopDetector(EventLoops loops, Clock clock, Thresholds thresholds, Reaction reaction) {
        this.clock = clock;
        this.thresholds = thresholds;
        this.reaction = reaction;
        this.loops = loops.all().stream()
                .map(loop -> new Watched(loop, clock.nanos()))
                .toList();
    }

    /// Starts a detector. The two durations specify how long an event loop must stall to count as blocked, and how
    /// long it must then run to count as recovered.
    public static BlockedLoopDetector start(
            EventLoops loops, Clock clock, Duration blocked, Duration running, Reaction reaction) {
        var detector = new BlockedLoopDetector(loops, clock, new Thresholds(blocked, running), reaction);
        detector.thread.start();
        return detector;
    }

    /// Returns the time since the most delayed event loop last ran a probe task. Thread-safe.
    public long silentNanos() {
        long now = clock.nanos();
        return loops.stream().mapToLong(one -> now - one.ranNanos).max().orElse(0);
    }

    /// Waits until every loop has run a task, and returns false on timeout. Must not be called on an event loop.
    public boolean areAllRunning(Duration timeout) {
        var ran = new CountDownLatch(loops.size());
        try {
            for (var one : loops) one.loop.execute(ran::countDown);
            return ran.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException _) {
            return false;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /// Returns whether a loop is stalled in a system call that not even SIGKILL interrupts. Thread-safe.
    public boolean isInKernel() {
        long now = clock.nanos();
        return loops.stream()
                .anyMatch(one -> now - one.ranNanos > LONGEST_STEP_NANOS && one.kernelState() == State.UNINTERRUPTIBLE);
    }

    private void run() {
        long lookedNanos = clock.nanos();
        try {
            while (true) {
                Thread.sleep(INTERVAL);
                long now = clock.nanos();
                observe(Math.min(now - lookedNanos, LONGEST_STEP_NANOS));
                lookedNanos = now;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RejectedExecutionException e) {
            LOG.debug("the event loops have ended", e);
        }
    }

    private void observe(long awakeNanos) {
        boolean wasBlocked = isAnyBlocked();
        for (var one : loops) {
            boolean hasRun = !one.isProbePending;
            boolean isRunnable = !hasRun && one.kernelState() == State.RUNNABLE;
            one.state = BlockedLoopRule.next(
                    one.state, new BlockedLoopRule.Observation(hasRun, isRunnable, awakeNanos), thresholds);
            if (hasRun) one.probe(clock);
        }
        if (isAnyBlocked() != wasBlocked) changed(!wasBlocked);
    }

    private boolean isAnyBlocked() {
        return loops.stream().anyMatch(one -> one.state.isBlocked());
    }

    private void changed(boolean isBlocked) {
        if (isBlocked) reaction.blocked().run();
        else reaction.running().run();
        long silentMillis = silentNanos() / 1_000_000;
        boolean isInKernel = isInKernel();
        // Log on another thread, because the log file may be on the hung disk.
        Thread.ofVirtual().start(() -> log(isBlocked, silentMillis, isInKernel));
    }

    private static void log(boolean isBlocked, long silentMillis, boolean isInKernel) {
        if (isBlocked)
            LOG.error(
                    "event loop blocked, rejecting clients millis={} waitsFor={}",
                    silentMillis,
                    isInKernel ? "disk" : "unknown");
        else LOG.info("event loops are running again, accepting clients");
    }

    /// Describes why the node cannot respond at present; empty while its loops are running. Thread-safe.
    public Optional<String> stallReason() {
        long silentMillis = silentNanos() / 1_000_000;
        if (silentMillis <= INTERVAL.toMillis() * 5) return Optional.empty();
        return Optional.of("this node's event loop has not run for " + silentMillis + " ms: "
                + (isInKernel()
                        ? "it is waiting for an unresponsive disk; check the file systems that hold its data and its log"
                        : "the machine is overloaded, or the process is hung"));
    }

    /// Describes why the node is hung. Unlike `stallReason`, returns empty if the loops are merely busy, because
    /// their clients would be served no better elsewhere. Thread-safe.
    public Optional<String> hangReason() {
        long now = clock.nanos();
        return stallReason()
                .filter(_ -> loops.stream().anyMatch(one -> BlockedLoopRule.isHung(one.state, now - one.ranNanos)));
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
