// SPDX-License-Identifier: Apache-2.0
package io.trijet.watchdog;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Probes each node on this machine and, within about a second, kills one whose event loop no longer responds. The
/// connections of a dead node close, so clients and members notice; those of a hung node stay open.
///
/// Runs on one dedicated thread, the only one that uses the rule.
public final class Watchdog implements AutoCloseable {
    static final Duration INTERVAL = Duration.ofMillis(300);
    private static final Duration LATE = INTERVAL.dividedBy(2);

    private final Nodes nodes;
    private final WatchdogRule rule;
    private final ProcessorWait waits = new ProcessorWait(Path.of("/proc"));
    private final Map<String, Long> pids = new HashMap<>();
    private final ExecutorService probes = Executors.newVirtualThreadPerTaskExecutor();
    private final Thread thread;
    private volatile boolean isClosed;

    /// The nodes to watch, and how to probe and kill them.
    public interface Nodes {
        /// Returns the nodes that are running and were not deliberately paused.
        List<Watched> watched();

        /// Returns whether the node's event loop responded in time. Called concurrently for different nodes.
        boolean isLive(Watched node, Duration within) throws InterruptedException;

        /// Kills the process of an unresponsive node. Does nothing if the node has been restarted in the
        /// meantime.
        void kill(Watched node) throws InterruptedException;
    }

    /// One process of a node.
    public record Watched(String name, long pid) {}

    private Watchdog(Nodes nodes, WatchdogRule rule) {
        this.nodes = nodes;
        this.rule = rule;
        this.thread = Thread.ofPlatform().name("watchdog").daemon(true).unstarted(this::run);
    }

    public static Watchdog start(Nodes nodes) {
        var watchdog = new Watchdog(nodes, new WatchdogRule(WatchdogRule.Limits.standard()));
        watchdog.thread.start();
        return watchdog;
    }

    private void run() {
        try {
            long due = System.nanoTime();
            while (!Thread.currentThread().isInterrupted()) {
                long began = System.nanoTime();
                boolean wasPunctual = began - due < LATE.toNanos();
                probeAll(wasPunctual);
                due = Math.max(began + INTERVAL.toNanos(), System.nanoTime());
                Thread.sleep(Duration.ofNanos(Math.max(0, due - System.nanoTime())));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void probeAll(boolean beganPunctually) throws InterruptedException {
        var watched = nodes.watched();
        var queries = new ArrayList<Callable<Boolean>>();
        for (var node : watched) queries.add(() -> nodes.isLive(node, INTERVAL));
        long began = System.nanoTime();
        var answers = probes.invokeAll(queries);
        boolean endedPunctually =
                System.nanoTime() - began < INTERVAL.plus(LATE).toNanos();
        var answered = new ArrayList<Boolean>();
        for (var answer : answers) answered.add(isTrue(answer));
        boolean isWitnessed = watched.size() == 1 || answered.contains(true);
        boolean isConclusive = beganPunctually && endedPunctually && isWitnessed;
        for (int i = 0; i < watched.size() && !isClosed; i++) evaluate(watched.get(i), answered.get(i), isConclusive);
    }

    private boolean isTrue(Future<Boolean> answer) throws InterruptedException {
        try {
            return answer.get();
        } catch (ExecutionException e) {
            // Closing interrupts the probes in flight.
            if (isClosed) return true;
            throw new IllegalStateException("a probe failed", e.getCause());
        }
    }

    private void evaluate(Watched node, boolean hasAnswered, boolean isConclusive) throws InterruptedException {
        var name = node.name();
        var before = pids.put(name, node.pid());
        boolean isAnother = before == null || before != node.pid();
        if (isAnother) rule.forget(name);
        if (isAnother || hasAnswered) waits.forget(name);
        if (rule.mustKill(name, probe(node, hasAnswered, isConclusive), System.nanoTime())) nodes.kill(node);
    }

    /// Classifies the result of a probe. `isConclusive` is true if the watchdog was on time and, when it watches
    /// several nodes, at least one responded.
    private Probe probe(Watched node, boolean hasAnswered, boolean isConclusive) {
        if (hasAnswered) return Probe.ANSWERED;
        boolean isStarved = waits.isStarved(node, System.nanoTime());
        if (!isConclusive) return Probe.TELLS_NOTHING;
        return isStarved ? Probe.STARVED : Probe.MISSED;
    }

    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
        probes.shutdownNow();
    }
}
