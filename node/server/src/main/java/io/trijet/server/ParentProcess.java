// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import io.trijet.runtime.Exit;
import io.trijet.watchdog.LivenessProbe;
import io.trijet.watchdog.RestartRule;
import io.trijet.watchdog.Watchdog;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The parent process of one node (`server --watchdog`): starts it as a child process, kills it if it hangs,
/// and restarts it if it dies.
///
/// The child writes to this process's output. The two are connected by a pipe that is never written to: if this process
/// dies in any way, the pipe closes and the node stops. If this process is asked to stop, it waits for the node to stop
/// and exits with the node's exit code. The main thread runs it; the watchdog's thread probes and kills; the shutdown
/// hook ends it.
final class ParentProcess implements Watchdog.Nodes {
    private static final Logger LOG = LoggerFactory.getLogger(ParentProcess.class);
    /// The time that the node gets to shut down before it is killed; longer than its drain timeout.
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(5);

    private final String name;

    private final Path data;
    private final URI live;
    private final LivenessProbe probe = new LivenessProbe();
    private final ReentrantLock lock = new ReentrantLock();
    private List<String> command;
    private volatile Optional<Process> child = Optional.empty();
    private volatile boolean isStopping;

    /// Creates the parent of the node that `command` starts. `data` is the node's data directory, and `live` its
    /// liveness URL.
    ParentProcess(String name, List<String> command, Path data, URI live) {
        this.name = name;
        this.command = List.copyOf(command);
        this.data = data;
        this.live = live;
    }

    /// Runs until the node has stopped on request, has rejected its configuration, or has died too often. Returns
    /// its exit code.
    int run() throws IOException, InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(this::shutDown, "leave"));
        var watchdog = Watchdog.start(this);
        try {
            return keepRunning();
        } finally {
            watchdog.close();
        }
    }

    private int keepRunning() throws IOException, InterruptedException {
        int quickDeaths = 0;
        var line = command;
        while (true) {
            long began = System.nanoTime();
            int code = startChild(line).waitFor();
            // The shutdown hook ends this process.
            if (isStopping) new CountDownLatch(1).await();
            if (isRequestedStop(code)) {
                LOG.info("node stopped on request node={} exit={}", name, code);
                return code;
            }
            quickDeaths = RestartRule.isQuick(System.nanoTime() - began) ? quickDeaths + 1 : 0;
            if (!RestartRule.mayRestart(code, quickDeaths)) {
                giveUp(code, quickDeaths);
                return code;
            }
            var pause = RestartRule.pause(quickDeaths);
            LOG.error("node died, restarting it node={} exit={} pauseMillis={}", name, code, pause.toMillis());
            Thread.sleep(pause);
            ChosenHeap.in(command).ifPresent(this::fitToState);
            line = restartCommand(code);
        }
    }

    /// Raises the heap size for the node's next run if its stored state no longer fits the size that the launcher
    /// chose.
    private void fitToState(ChosenHeap heap) {
        try {
            long needed = StoredState.heapMebibytes(data);
            var raised = heap.raisedTo(needed);
            if (!raised.equals(command))
                LOG.warn("heap raised for the stored state node={} neededMiB={}", name, needed);
            command = raised;
        } catch (IOException | RuntimeException e) {
            // Restart anyway: the node itself reports any problem with its data.
            LOG.warn("stored state cannot be measured node={} why=\"{}\"", name, e.toString());
        }
    }

    /// Returns the command line for a restart. It includes the previous run's exit code, so that the new process
    /// can report the failure even if no reason was recorded.
    private List<String> restartCommand(int code) {
        var line = new ArrayList<>(command);
        line.addAll(List.of(ProcessCommand.LAST_EXIT, Integer.toString(code)));
        return line;
    }

    /// Returns whether the exit code means that the node was asked to stop, which does not count as a crash.
    private static boolean isRequestedStop(int code) {
        return code == Exit.DONE || code == Exit.INTERRUPTED || code == Exit.TERMINATED;
    }

    private void giveUp(int code, int quickDeaths) {
        if (RestartRule.isRejection(code))
            LOG.error("node rejected its configuration or data, not restarting it node={} exit={}", name, code);
        else LOG.error("node keeps dying, not restarting it node={} exit={} shortLives={}", name, code, quickDeaths);
    }

    private Process startChild(List<String> line) throws IOException, InterruptedException {
        lock.lockInterruptibly();
        try {
            if (isStopping) new CountDownLatch(1).await();
            var process = new ProcessBuilder(line)
                    .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            child = Optional.of(process);
            LOG.info("node started by its watchdog node={} pid={}", name, process.pid());
            return process;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public List<Watchdog.Watched> watched() {
        return child
                .filter(process -> process.isAlive() && !isStopping)
                .map(process -> new Watchdog.Watched(name, process.pid()))
                .stream()
                .toList();
    }

    @Override
    public boolean isLive(Watchdog.Watched node, Duration within) throws InterruptedException {
        return probe.isLive(data, live, within);
    }

    @Override
    public void kill(Watchdog.Watched hung) throws InterruptedException {
        var process = child.filter(one -> one.pid() == hung.pid() && !isStopping);
        if (process.isEmpty()) return;
        LOG.error("node is not responding, killing it node={} pid={}", name, hung.pid());
        process.get().destroyForcibly().waitFor(KILL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// Runs as the shutdown hook: stops the node and exits with its code. If no node is running, this process keeps
    /// its own exit code.
    private void shutDown() {
        lock.lock();
        try {
            isStopping = true;
        } finally {
            lock.unlock();
        }
        var process = child.filter(Process::isAlive);
        if (process.isPresent()) Runtime.getRuntime().halt(ended(process.get()));
    }

    private int ended(Process process) {
        process.destroy();
        try {
            if (process.waitFor(SHUTDOWN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) return process.exitValue();
            LOG.error("node did not stop in time, killing it node={} pid={}", name, process.pid());
            return process.destroyForcibly().waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Exit.INTERNAL;
        }
    }
}
