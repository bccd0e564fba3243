// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.disk;

import io.trijet.harness.cluster.ShortProcess;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.function.Predicate;

/// Evicts chosen files from the page cache, and leaves the rest of the machine's cache alone.
public final class CacheEviction {
    private static final int POSIX_FADV_DONTNEED = 4;
    private static final int MADV_PAGEOUT = 21;
    private static final int SYS_PIDFD_OPEN = 434;
    private static final int SYS_PROCESS_MADVISE = 440;

    private CacheEviction() {}

    /// Evicts the chosen files below a directory, whose path has no symbolic links. Pages that the processes `pids`
    /// have mapped are evicted only for root, from Linux 5.10 on.
    public static void evict(Path directory, Predicate<Path> isChosen, Collection<Long> pids)
            throws IOException, InterruptedException {
        ShortProcess.require("sync", "--file-system", directory.toString());
        for (long pid : pids) pageOut(pid, file -> file.startsWith(directory) && isChosen.test(file));
        LiveFiles.below(directory).filter(isChosen).forEach(CacheEviction::evictUnmapped);
    }

    private static void evictUnmapped(Path file) {
        int descriptor = Libc.open(file, Libc.O_RDONLY);
        if (descriptor < 0) return;
        evictUnmapped(descriptor);
        Libc.call("close", descriptor);
    }

    static void evictUnmapped(int descriptor) {
        Libc.call("posix_fadvise", descriptor, 0, 0, POSIX_FADV_DONTNEED);
    }

    private static void pageOut(long pid, Predicate<Path> isChosen) throws IOException {
        int process = Libc.call("syscall", SYS_PIDFD_OPEN, pid);
        if (process < 0) return;
        try (var arena = Arena.ofConfined()) {
            // A line begins with `START-END`, and ends with the path if it maps a file.
            for (var line : Files.readAllLines(Path.of("/proc/" + pid + "/maps"))) {
                if (!line.contains("/") || !isChosen.test(Path.of(line.substring(line.indexOf('/'))))) continue;
                var fields = line.split("[- ]", 3);
                long start = Long.parseLong(fields[0], 16);
                var range = arena.allocateFrom(ValueLayout.JAVA_LONG, start, Long.parseLong(fields[1], 16) - start);
                Libc.call("syscall", SYS_PROCESS_MADVISE, process, range.address(), 1, MADV_PAGEOUT);
            }
        } finally {
            Libc.call("close", process);
        }
    }
}
