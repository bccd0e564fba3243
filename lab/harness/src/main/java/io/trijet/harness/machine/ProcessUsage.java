// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;

/// The CPU time, memory and state of a process on this machine. Empty if the process no longer exists.
public final class ProcessUsage {
    private static final String RESIDENT = "VmRSS:";

    private ProcessUsage() {}

    /// Returns the user and system CPU time that the process has used.
    public static OptionalLong cpuNanos(long pid) {
        // On macOS, the JDK reports the CPU time of its own process only.
        if (!Prerequisite.LINUX.isMet()) return ProcessTable.cpuNanos(pid);
        return ProcessHandle.of(pid)
                .flatMap(process -> process.info().totalCpuDuration())
                .map(Duration::toNanos)
                .map(OptionalLong::of)
                .orElse(OptionalLong.empty());
    }

    /// Returns whether the process is stopped by SIGSTOP. Its state is field 3 of `/proc/PID/stat`, after the name
    /// in parentheses.
    public static boolean isStopped(long pid) throws IOException {
        if (!Prerequisite.LINUX.isMet()) return ProcessTable.isStopped(pid);
        var stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
        return stat.substring(stat.lastIndexOf(')') + 1).strip().startsWith("T");
    }

    /// Returns the bytes that the process has read from disks, including read-ahead and page faults.
    public static long diskReadBytes(long pid) throws IOException {
        var file = Path.of("/proc", Long.toString(pid), "io");
        for (var line : Files.readAllLines(file))
            if (line.startsWith("read_bytes:")) return Long.parseLong(line.replaceAll("[^0-9]", ""));
        throw new IOException(file + " has no read_bytes");
    }

    /// Returns the process's resident memory, from `/proc/PID/status`; empty on other systems than Linux.
    public static OptionalLong residentBytes(long pid) {
        try {
            return residentBytes(Files.readString(Path.of("/proc", Long.toString(pid), "status")));
        } catch (IOException e) {
            return OptionalLong.empty();
        }
    }

    /// Parses the resident memory from a status line such as `VmRSS: 1234 kB`.
    static OptionalLong residentBytes(String status) {
        return status.lines()
                .filter(line -> line.startsWith(RESIDENT))
                .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) << 10)
                .findFirst();
    }
}
