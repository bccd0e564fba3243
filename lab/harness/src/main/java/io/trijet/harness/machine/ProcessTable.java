// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.machine;

import io.trijet.harness.cluster.ShortProcess;
import java.io.IOException;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/// The state of processes as `ps` reports it, for systems without `/proc`. Each query starts a process.
final class ProcessTable {
    /// A CPU time: `[days-]hours:minutes:seconds` in POSIX, and `minutes:seconds.hundredths` on macOS.
    private static final Pattern TIME = Pattern.compile("(?:(\\d+)-)?(?:(\\d+):)?(\\d+):(\\d+(?:\\.\\d+)?)");

    private ProcessTable() {}

    static boolean isStopped(long pid) throws IOException {
        return column("state", pid).startsWith("T");
    }

    /// Returns the CPU time that the process has used; empty if it no longer exists.
    static OptionalLong cpuNanos(long pid) {
        try {
            return parseNanos(column("time", pid));
        } catch (IOException _) {
            return OptionalLong.empty();
        }
    }

    static OptionalLong parseNanos(String time) {
        var parts = TIME.matcher(time);
        if (!parts.matches()) return OptionalLong.empty();
        long days = Long.parseLong(Objects.requireNonNullElse(parts.group(1), "0"));
        long hours = days * 24 + Long.parseLong(Objects.requireNonNullElse(parts.group(2), "0"));
        long minutes = hours * 60 + Long.parseLong(parts.group(3));
        return OptionalLong.of(Math.round((minutes * 60 + Double.parseDouble(parts.group(4))) * 1e9));
    }

    private static String column(String name, long pid) throws IOException {
        try {
            return ShortProcess.require("ps", "-o", name + "=", "-p", Long.toString(pid));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while asking ps about process " + pid, e);
        }
    }
}
