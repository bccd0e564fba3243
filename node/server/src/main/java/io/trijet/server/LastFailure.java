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

    /// Creates a failure record from the root cause of the exception that stopped the node or its startup.
    static LastFailure of(Throwable why, Instant now) {
        var root = why;
        while (root.getCause() != null && !root.getCause().equals(root)) root = root.getCause();
        return new LastFailure(now, isOfDisk(root), root.toString());
    }

    /// Creates a failure record for a process that exited without recording why. A node tries to write the reason
    /// to disk before it exits with `Exit.INTERNAL`, so that code without a reason implies a disk failure. Any
    /// other code means that the process crashed or was killed.
    static LastFailure ofExit(int code, Instant now) {
        if (code == Exit.INTERNAL)
            return new LastFailure(now, true, "the reason could not be written to the disk either");
        return new LastFailure(now, false, "the process was killed or crashed, exit code " + code);
    }

    /// Returns whether the exception is a disk error, judging by where it was thrown. Failed reads and writes are
    /// thrown by the JDK, whereas Trijet's own code throws for problems that it detects, such as a diverged log.
    private static boolean isOfDisk(Throwable root) {
        var trace = root.getStackTrace();
        boolean isOwn = trace.length > 0 && trace[0].getClassName().startsWith("io.trijet.");
        return root instanceof IOException
                && !isOwn
                && !String.valueOf(root.getMessage()).contains(TOO_MANY_FILES);
    }

    /// Reads the failure recorded in a data directory. It is only informational, so an unreadable file yields empty
    /// and does not prevent a start.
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
            // The line is corrupt or partly written.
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

    /// Returns the warning for operators, including the remedy.
    String warning() {
        var remedy = isOfDisk
                ? "check the kernel log, and replace the disk if it is the cause"
                : "check the node's log and the kernel log";
        return "this node exited at " + at + " because " + (isOfDisk ? "its disk failed: " : "of a failure: ") + reason
                + ". It has restarted; " + remedy + ". This warning remains until the node is shut down cleanly";
    }
}
