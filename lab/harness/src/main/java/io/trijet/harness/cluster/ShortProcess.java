// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// A short-lived child process. If it hangs it is killed, and its output so far is still returned.
public record ShortProcess(boolean succeeded, String output) {
    private static final Duration OUTPUT_TIMEOUT = Duration.ofSeconds(1);
    private static final long POLL_MILLIS = 200;

    /// Runs a command, and returns its output and whether it exited with code 0. The command is killed if it uses
    /// no CPU for `idleTimeout`. There is no overall timeout, because a command can be slow on a busy machine.
    public static ShortProcess run(List<String> line, Duration idleTimeout) throws IOException, InterruptedException {
        var process = new ProcessBuilder(line).redirectErrorStream(true).start();
        process.getOutputStream().close();
        var captured = new ByteArrayOutputStream();
        var listener = Thread.ofVirtual().start(() -> listen(process.getInputStream(), captured));
        try {
            boolean ended = awaitEnd(process, idleTimeout);
            if (!ended) process.destroyForcibly();
            // The wait is bounded, because the process's children may outlive it and keep the pipe open.
            listener.join(OUTPUT_TIMEOUT);
            var output = captured.toString(StandardCharsets.UTF_8).strip();
            if (ended) return new ShortProcess(process.exitValue() == 0, output);
            return new ShortProcess(false, ("it hung for " + idleTimeout.toSeconds() + " s. " + output).strip());
        } finally {
            process.destroyForcibly();
        }
    }

    /// Returns another program's output. Throws an `IOException` with that output if the program exits with a
    /// non-zero code or hangs for a minute.
    public static String require(String... line) throws IOException, InterruptedException {
        var process = run(List.of(line), Duration.ofMinutes(1));
        if (!process.succeeded()) throw new IOException(String.join(" ", line) + ": " + process.output());
        return process.output();
    }

    private static boolean awaitEnd(Process process, Duration idleTimeout) throws InterruptedException {
        long worked = 0;
        long movedNanos = System.nanoTime();
        while (!process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
            long now = process.info().totalCpuDuration().map(Duration::toNanos).orElse(worked);
            if (now != worked) movedNanos = System.nanoTime();
            else if (System.nanoTime() - movedNanos > idleTimeout.toNanos()) return false;
            worked = now;
        }
        return true;
    }

    private static void listen(InputStream output, ByteArrayOutputStream captured) {
        try {
            output.transferTo(captured);
        } catch (IOException e) {
            // The process was killed; its output so far has been captured.
        }
    }
}
