// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.peer;

import io.trijet.harness.cluster.ClusterException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Processes that are stopped with SIGSTOP until `end` is called or this process dies. Thread-safe.
///
/// A stopped process cannot notice that its parent has died (`ChildMain`). A shell therefore sends both signals, the
/// second when its standard input closes.
final class Suspension {
    private static final String STOPPED = "stopped";

    /// The shell ignores the signals that a terminal or `timeout` sends to the whole process group.
    private static final String SCRIPT = """
            trap '' HUP INT QUIT TERM PIPE
            kill -STOP "$@" && echo %s && read -r line
            kill -CONT "$@"
            """.formatted(STOPPED);

    private final Process shell;
    private final long beganNanos = System.nanoTime();

    private Suspension(Process shell) {
        this.shell = shell;
    }

    /// Stops all the given processes. If that fails for one of them, none stays stopped.
    static Suspension begin(List<Long> pids) throws ClusterException, InterruptedException {
        var line = new ArrayList<>(List.of("sh", "-c", SCRIPT, "suspension"));
        for (long pid : pids) line.add(Long.toString(pid));
        var failed = "processes " + pids + " could not be suspended: ";
        try {
            var shell = new ProcessBuilder(line).redirectErrorStream(true).start();
            var suspension = new Suspension(shell);
            var output = shell.inputReader().readLine();
            if (STOPPED.equals(output)) return suspension;
            suspension.end();
            throw new ClusterException(failed + output, "check that the machine has enough memory");
        } catch (IOException e) {
            throw new ClusterException(failed + e.getMessage(), "check that sh is on the PATH", e);
        }
    }

    /// Lets the processes continue, and returns for how long they were stopped.
    Duration end() throws ClusterException, InterruptedException {
        try {
            shell.getOutputStream().close();
        } catch (IOException e) {
            throw new ClusterException("suspended processes could not be resumed: " + e.getMessage(), "retry", e);
        }
        shell.waitFor();
        return Duration.ofNanos(System.nanoTime() - beganNanos);
    }
}
