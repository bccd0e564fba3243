// SPDX-License-Identifier: Apache-2.0
package io.trijet.watchdog;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/// Distinguishes a node that is starved of CPU from one that hangs. The kernel counts how long each thread was runnable
/// without a CPU (`/proc/PID/task/TID/schedstat`), because of other processes or a CPU quota. A stopped or deadlocked
/// process does not wait for a CPU.
///
/// Where the kernel does not count this, no node is considered starved. Not thread-safe.
final class ProcessorWait {
    private final Path processes;
    private final Map<String, Seen> seen = new HashMap<>();

    /// Time that a process's threads waited for a processor. `waitedNanos` is the sum over all threads.
    private record Seen(long atNanos, long waitedNanos) {}

    ProcessorWait(Path processes) {
        this.processes = processes;
    }

    /// Returns whether the node's threads together waited for a CPU for at least half the time since the previous
    /// call. The first call returns false.
    boolean isStarved(Watchdog.Watched node, long nowNanos) {
        var waited = waitedNanos(node.pid());
        if (waited.isEmpty()) return false;
        var before = seen.put(node.name(), new Seen(nowNanos, waited.getAsLong()));
        return before != null && (waited.getAsLong() - before.waitedNanos()) * 2 >= nowNanos - before.atNanos();
    }

    /// Discards the node's last sample, after it has responded or was restarted.
    void forget(String node) {
        seen.remove(node);
    }

    private OptionalLong waitedNanos(long pid) {
        long sum = 0;
        boolean isCounted = false;
        try (var threads = Files.newDirectoryStream(processes.resolve(pid + "/task"))) {
            for (var thread : threads) {
                var counted = waitedNanos(thread.resolve("schedstat"));
                isCounted |= counted.isPresent();
                sum += counted.orElse(0);
            }
        } catch (IOException | DirectoryIteratorException e) {
            // The process has ended, or this system has no such directory.
            return OptionalLong.empty();
        }
        return isCounted ? OptionalLong.of(sum) : OptionalLong.empty();
    }

    /// Reads a thread's wait time; empty if the thread has ended. The file's fields are the time on a CPU, the time
    /// waiting for one, and the number of time slices.
    private static OptionalLong waitedNanos(Path schedstat) {
        try {
            var fields = Files.readString(schedstat).strip().split(" ", -1);
            return fields.length < 2 ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(fields[1]));
        } catch (IOException | NumberFormatException e) {
            return OptionalLong.empty();
        }
    }
}
