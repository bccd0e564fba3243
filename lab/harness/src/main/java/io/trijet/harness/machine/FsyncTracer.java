// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.machine;

import io.trijet.harness.rounds.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Uses `strace` to delay or fail every fsync of a running process, until it is stopped or the process exits. Tracing
/// briefly stops the process at every system call, not only at fsyncs.
public record FsyncTracer(BackgroundCommand strace, long pid) {
    private static final String CALLS = "fsync,fdatasync,msync";
    private static final Duration POLL = Duration.ofMillis(20);

    /// Delays every fsync of the process by `millis`. See `start` for the output files.
    public static FsyncTracer slow(long pid, int millis, Path trace, Path log) throws IOException {
        return start(pid, "delay_enter=" + millis * 1_000L, trace, log);
    }

    /// Makes every fsync of the process fail with EIO. See `start` for the output files.
    public static FsyncTracer failing(long pid, Path trace, Path log) throws IOException {
        return start(pid, "error=EIO", trace, log);
    }

    /// Starts strace, which writes one line per traced call to `trace`, and its own messages to `log`.
    private static FsyncTracer start(long pid, String effect, Path trace, Path log) throws IOException {
        var line = List.of(
                "strace",
                "-f",
                "-qq",
                "-p",
                Long.toString(pid),
                "-o",
                trace.toString(),
                "-e",
                "trace=" + CALLS,
                "-e",
                "inject=" + CALLS + ":" + effect);
        return new FsyncTracer(BackgroundCommand.start(log, line), pid);
    }

    /// Waits until strace has attached to the process. Returns false on timeout, or if strace has exited.
    public boolean awaitAttached(Duration within) throws InterruptedException {
        return Polling.until(within, POLL, () -> isAttached() || !isWorking()) && isWorking();
    }

    /// Returns whether a tracer is attached to the process: its `TracerPid` is not 0.
    private boolean isAttached() {
        try (var lines = Files.lines(Path.of("/proc", Long.toString(pid), "status"))) {
            return lines.filter(line -> line.startsWith("TracerPid:")).noneMatch(line -> line.endsWith("\t0"));
        } catch (IOException | UncheckedIOException e) {
            return false;
        }
    }

    public boolean isWorking() {
        return strace.isAlive();
    }

    /// Stops strace and waits for it to exit. The traced process continues normally.
    public void end() throws InterruptedException {
        strace.end();
    }
}
