// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import io.trijet.harness.cluster.StartWait.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// One node as a child process. Signals are sent only to this child, and only while it is alive.
///
/// The child's standard input is a pipe that is never written to: however this process dies, the pipe closes and the
/// node exits. Calls from several threads must not overlap.
public final class NodeProcess {
    private static final long LOG_ROTATES_AT_BYTES = 16 << 20;
    private static final int QUOTED_LOG_BYTES = 2_000;
    private static final Duration SIGNAL_WITHIN = Duration.ofSeconds(5);

    private final NodePlan plan;
    private final Process process;
    private volatile boolean isPaused;
    private volatile boolean wasReported;
    private volatile boolean wasPutDown;

    /// State of the child process. `CRASHED`: it ended and nobody here asked it to.
    public enum State {
        RUNNING,
        PAUSED,
        STOPPED,
        CRASHED
    }

    private NodeProcess(NodePlan plan, Process process) {
        this.plan = plan;
        this.process = process;
    }

    /// Starts the node with its configuration file. It is not ready yet: see `awaitReady`.
    public static NodeProcess start(NodePlan plan, NodeCommand command) throws ClusterException {
        FreePorts.requireFree(plan);
        var line = command.line("server", "-c", plan.configFile().toString(), "--stop-with-parent");
        try {
            return new NodeProcess(plan, spawn(line, plan.logFile()));
        } catch (IOException e) {
            throw new ClusterException(
                    "node " + plan.name() + " could not be started: " + e.getMessage(),
                    "check that " + command.java() + " runs and " + plan.logFile() + " can be written",
                    e);
        }
    }

    private static Process spawn(List<String> line, Path log) throws IOException {
        Files.createDirectories(log.toAbsolutePath().getParent());
        if (Files.exists(log) && Files.size(log) > LOG_ROTATES_AT_BYTES) {
            Files.move(log, Path.of(log + ".1"), StandardCopyOption.REPLACE_EXISTING);
        }
        return new ProcessBuilder(line)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    public NodePlan plan() {
        return plan;
    }

    public long pid() {
        return process.pid();
    }

    public State state() {
        if (process.isAlive()) return isPaused ? State.PAUSED : State.RUNNING;
        return wasReported ? State.STOPPED : State.CRASHED;
    }

    /// True if it hung and its watchdog killed it.
    public boolean wasPutDown() {
        return wasPutDown;
    }

    /// The exit code of a child that ended.
    public int exitCode() {
        return process.exitValue();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /// Processor time of the process so far; 0 if it has ended.
    long cpuNanos() {
        return process.info().totalCpuDuration().map(Duration::toNanos).orElse(0L);
    }

    /// Waits until the node lets clients in, for as long as it moves.
    public void awaitReady(NodeApiClient http) throws ClusterException, InterruptedException {
        new StartWait(_ -> this, _ -> false, http, Patience.usual()).untilServing(List.of(plan));
    }

    /// The error for a process that exited before it was ready.
    ClusterException endedWhileStarting() {
        return new ClusterException(
                "node " + plan.name() + " exited with code " + exitCode() + " during startup: " + lastLogLines(),
                "its log is " + plan.logFile());
    }

    String lastLogLines() {
        try {
            return String.join("\n", plan.lastLogLines(QUOTED_LOG_BYTES));
        } catch (IOException e) {
            return "(log not readable: " + e.getMessage() + ")";
        }
    }

    /// SIGKILL: the crash.
    public void kill() throws InterruptedException {
        wasReported = true;
        process.destroyForcibly();
        awaitEnd(SIGNAL_WITHIN);
    }

    /// SIGKILL by somebody who watches over it, not by somebody who wants it gone: it counts as crashed.
    public void putDown() throws InterruptedException {
        wasPutDown = true;
        process.destroyForcibly();
        awaitEnd(SIGNAL_WITHIN);
    }

    /// SIGSTOP: the hang. Sockets stay open, nothing answers.
    public void pause() throws ClusterException, InterruptedException {
        signal("STOP");
        isPaused = true;
    }

    /// SIGCONT: ends a pause.
    public void resume() throws ClusterException, InterruptedException {
        signal("CONT");
        isPaused = false;
    }

    /// SIGTERM: the node drains and leaves. False if it had to be killed because it did not within `patience`.
    public boolean stop(Duration patience) throws ClusterException, InterruptedException {
        askToStop();
        if (awaitEnd(patience)) return true;
        kill();
        return false;
    }

    /// Waits for the process to end, however long it lives.
    public void awaitEnd() throws InterruptedException {
        process.waitFor();
    }

    /// False if the process still lives after `patience`.
    public boolean awaitEnd(Duration patience) throws InterruptedException {
        return process.waitFor(patience.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// Asks the node to leave, without waiting.
    public void askToStop() throws ClusterException, InterruptedException {
        wasReported = true;
        if (isPaused && process.isAlive()) resume();
        process.destroy();
    }

    private void signal(String name) throws ClusterException, InterruptedException {
        if (!process.isAlive()) {
            throw new ClusterException("node " + plan.name() + " is not running", "start it first");
        }
        try {
            // The shell's own: small containers have no program of this name.
            var kill = ShortProcess.run(List.of("sh", "-c", "kill -" + name + " " + pid()), SIGNAL_WITHIN);
            if (!kill.isDone())
                throw new ClusterException("SIG" + name + " did not reach node " + plan.name(), "try again");
        } catch (IOException e) {
            throw new ClusterException("SIG" + name + " not sent: " + e.getMessage(), "is `sh` on the PATH?", e);
        }
    }
}
