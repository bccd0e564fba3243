// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import io.trijet.environment.Meter;
import io.trijet.runtime.Exit;
import io.trijet.runtime.metrics.ServerMetric;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// The last unexpected exit of this node: its time, whether the disk caused it, and the reason.
///
/// Metrics that a process updates as it dies are never scraped, so the next run reports the failure. `FailureFile`
/// stores it.
public record LastFailure(Instant at, boolean isOfDisk, String reason) {
    private static final String DISK = "disk";
    private static final String OTHER = "other";
    private static final String TOO_MANY_FILES = "Too many open files";

    /// Of the exception that ended a lane.
    static LastFailure of(Throwable why, Instant now) {
        var root = why;
        while (root.getCause() != null && !root.getCause().equals(root)) root = root.getCause();
        return new LastFailure(now, isOfDisk(root), root.toString());
    }

    /// Of a process that left no reason. A node that fails notes one, unless its disk does not take it.
    static LastFailure ofExit(int code, Instant now) {
        if (code == Exit.INTERNAL)
            return new LastFailure(now, true, "the reason could not be written to the disk either");
        return new LastFailure(now, false, "the process was killed or crashed, exit code " + code);
    }

    /// If the operating system failed a read or write, the exception comes from the Java runtime. This program's
    /// own exceptions report what it detected, such as a diverged log.
    private static boolean isOfDisk(Throwable root) {
        var trace = root.getStackTrace();
        boolean isOwn = trace.length > 0 && trace[0].getClassName().startsWith("io.trijet.");
        return root instanceof IOException
                && !isOwn
                && !String.valueOf(root.getMessage()).contains(TOO_MANY_FILES);
    }

    /// What the data directory has of it. It is advice only: a node starts whether or not it can be read.
    static Optional<LastFailure> in(Path data) {
        try {
            return parse(new String(Files.readAllBytes(data.resolve(FailureFile.NAME)), StandardCharsets.UTF_8));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    static Optional<LastFailure> parse(String line) {
        var parts = line.strip().split(" ", 3);
        if (parts.length < 3) return Optional.empty();
        try {
            return Optional.of(new LastFailure(Instant.parse(parts[0]), parts[1].equals(DISK), parts[2]));
        } catch (DateTimeParseException _) {
            // Damaged, or half written.
            return Optional.empty();
        }
    }

    String line() {
        return at + " " + (isOfDisk ? DISK : OTHER) + " " + reason.replaceAll("\\s+", " ");
    }

    void report(Meter meter) {
        meter.set(
                isOfDisk ? ServerMetric.LAST_DISK_FAILURE : ServerMetric.LAST_OTHER_FAILURE,
                TimeUnit.SECONDS.toNanos(at.getEpochSecond()));
    }

    /// For people, with what to do.
    String warning() {
        var remedy = isOfDisk
                ? "check the kernel log, and replace the disk if it is the cause"
                : "check the node's log and the kernel log";
        return "this node exited at " + at + " because " + (isOfDisk ? "its disk failed: " : "of a failure: ") + reason
                + ". It has restarted; " + remedy + ". This warning remains until the node is shut down cleanly";
    }
}
