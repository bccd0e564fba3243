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
public record ShortProcess(boolean isDone, String said) {
    private static final Duration LAST_WORDS = Duration.ofSeconds(1);
    private static final long LOOK_MILLIS = 200;

    /// Runs a command; the result's `isDone` is true if it exited with code 0. The timeout limits only the time
    /// without CPU use, because work takes longer on a busy machine.
    public static ShortProcess run(List<String> line, Duration patience) throws IOException, InterruptedException {
        var process = new ProcessBuilder(line).redirectErrorStream(true).start();
        process.getOutputStream().close();
        var heard = new ByteArrayOutputStream();
        var listener = Thread.ofVirtual().start(() -> listen(process.getInputStream(), heard));
        try {
            boolean ended = awaitEnd(process, patience);
            if (!ended) process.destroyForcibly();
            // The wait is bounded, because the process's children may outlive it and keep the pipe open.
            listener.join(LAST_WORDS);
            var said = heard.toString(StandardCharsets.UTF_8).strip();
            if (ended) return new ShortProcess(process.exitValue() == 0, said);
            return new ShortProcess(false, ("it hung for " + patience.toSeconds() + " s. " + said).strip());
        } finally {
            process.destroyForcibly();
        }
    }

    /// Returns another program's output. Throws an `IOException` with that output if the program exits with a
    /// non-zero code or hangs for a minute.
    public static String require(String... line) throws IOException, InterruptedException {
        var process = run(List.of(line), Duration.ofMinutes(1));
        if (!process.isDone()) throw new IOException(String.join(" ", line) + ": " + process.said());
        return process.said();
    }

    private static boolean awaitEnd(Process process, Duration patience) throws InterruptedException {
        long worked = 0;
        long movedNanos = System.nanoTime();
        while (!process.waitFor(LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
            long now = process.info().totalCpuDuration().map(Duration::toNanos).orElse(worked);
            if (now != worked) movedNanos = System.nanoTime();
            else if (System.nanoTime() - movedNanos > patience.toNanos()) return false;
            worked = now;
        }
        return true;
    }

    private static void listen(InputStream said, ByteArrayOutputStream heard) {
        try {
            said.transferTo(heard);
        } catch (IOException e) {
            // The process was killed; its output so far has been captured.
        }
    }
}
