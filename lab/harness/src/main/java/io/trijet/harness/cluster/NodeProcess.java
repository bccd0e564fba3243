// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import io.trijet.harness.cluster.StartWait.WaitPolicy;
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
    private volatile boolean wasStopRequested;
    private volatile boolean wasKilledByWatchdog;

    /// The state of the child process. `CRASHED` means that it exited without being stopped or killed on request.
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

    /// Starts the node with its configuration file, without waiting for it; see `awaitReady`.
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
        return wasStopRequested ? State.STOPPED : State.CRASHED;
    }

    /// Returns whether the watchdog killed the process because it hung.
    public boolean wasKilledByWatchdog() {
        return wasKilledByWatchdog;
    }

    /// Returns the exit code. The process must have exited.
    public int exitCode() {
        return process.exitValue();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /// Returns the CPU time that the process has used, or 0 if it has exited.
    long cpuNanos() {
        return process.info().totalCpuDuration().map(Duration::toNanos).orElse(0L);
    }

    /// Waits until the node accepts clients. Throws if it exits or stops making progress.
    public void awaitReady(NodeApiClient http) throws ClusterException, InterruptedException {
        new StartWait(_ -> this, _ -> false, http, WaitPolicy.usual()).untilServing(List.of(plan));
    }

    /// Returns the error for a process that exited before it was ready.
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

    /// Sends SIGKILL to simulate a crash.
    public void kill() throws InterruptedException {
        wasStopRequested = true;
        process.destroyForcibly();
        awaitEnd(SIGNAL_WITHIN);
    }

    /// Sends SIGKILL on behalf of the watchdog. Unlike `kill`, this leaves the process in state `CRASHED`.
    public void killAsHung() throws InterruptedException {
        wasKilledByWatchdog = true;
        process.destroyForcibly();
        awaitEnd(SIGNAL_WITHIN);
    }

    /// Sends SIGSTOP to simulate a hang: the node's sockets stay open, but it does not respond.
    public void pause() throws ClusterException, InterruptedException {
        signal("STOP");
        isPaused = true;
    }

    /// Sends SIGCONT to end a pause.
    public void resume() throws ClusterException, InterruptedException {
        signal("CONT");
        isPaused = false;
    }

    /// Sends SIGTERM and waits for the node to drain and exit. On timeout, kills it and returns false.
    public boolean stop(Duration timeout) throws ClusterException, InterruptedException {
        requestStop();
        if (awaitEnd(timeout)) return true;
        kill();
        return false;
    }

    /// Waits for the process to exit, without a timeout.
    public void awaitEnd() throws InterruptedException {
        process.waitFor();
    }

    /// Waits for the process to exit. Returns false on timeout.
    public boolean awaitEnd(Duration timeout) throws InterruptedException {
        return process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// Sends SIGTERM without waiting for the node to exit.
    public void requestStop() throws ClusterException, InterruptedException {
        wasStopRequested = true;
        if (isPaused && process.isAlive()) resume();
        process.destroy();
    }

    private void signal(String name) throws ClusterException, InterruptedException {
        if (!process.isAlive()) {
            throw new ClusterException("node " + plan.name() + " is not running", "start it first");
        }
        try {
            // Use the shell's built-in `kill`, because minimal containers lack the program.
            var kill = ShortProcess.run(List.of("sh", "-c", "kill -" + name + " " + pid()), SIGNAL_WITHIN);
            if (!kill.succeeded())
                throw new ClusterException("SIG" + name + " did not reach node " + plan.name(), "try again");
        } catch (IOException e) {
            throw new ClusterException("SIG" + name + " not sent: " + e.getMessage(), "is `sh` on the PATH?", e);
        }
    }
}
