// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.pagecache;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Disk;
import io.trijet.runtime.EventLoops;
import io.trijet.runtime.FileDisk;
import io.trijet.runtime.OnDisk;
import io.trijet.runtime.SystemClock;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What an event loop leaves to the cleanup thread, which each test keeps busy at first.
final class CleanupThreadTest {
    private final EventLoops loops = new EventLoops(1, new SystemClock(), 1, _ -> {});
    private final Semaphore resume = new Semaphore(0);
    private FileDisk disk;

    @BeforeEach
    void pause(@TempDir(factory = OnDisk.class) Path directory) throws Exception {
        disk = FileDisk.at(directory.toRealPath());
        OnDisk.assumePageCache(directory);
        awaitEarlierTasks();
        assertThat(onLoop(() -> CleanupThread.offer(resume::acquireUninterruptibly)))
                .isTrue();
    }

    @AfterEach
    void close() throws InterruptedException {
        resume.release();
        awaitEarlierTasks();
        loops.close();
    }

    private <T> T onLoop(Callable<T> task) throws Exception {
        return loops.group().submit(task).get();
    }

    private void awaitEarlierTasks() throws InterruptedException {
        var deleted = new CountDownLatch(1);
        disk.delete("missing", loops.lane("a"), deleted::countDown, _ -> {});
        assertThat(deleted.await(1, TimeUnit.MINUTES)).isTrue();
    }

    /// Returns the directory's files that this process has open or mapped.
    private List<String> referenced() throws IOException {
        var lines = new ArrayList<>(Files.readAllLines(Path.of("/proc/self/maps")));
        try (var descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            for (var descriptor : descriptors)
                try {
                    lines.add(Files.readSymbolicLink(descriptor).toString());
                } catch (NoSuchFileException _) {
                    // Another thread has closed it.
                }
        }
        return lines.stream()
                .filter(line -> line.contains(disk.path() + "/"))
                .map(line -> line.replaceAll(".*/| \\(deleted\\)", ""))
                .toList();
    }

    @Test
    @SuppressWarnings("MustBeClosedChecker") // The event loop closes the arena.
    void an_event_loop_never_drops_the_last_reference_to_a_large_file() throws Exception {
        for (var name : List.of("deleted", "replaced", "closed", "unmapped"))
            disk.create(name, CleanupThread.LARGE_BYTES).close();
        disk.create("small", CleanupThread.LARGE_BYTES - 1).close();
        var open = disk.open("closed");
        var arena = Arena.ofShared();
        try (var file = disk.open("unmapped")) {
            file.map(file.size(), arena);
        }
        disk.delete("closed");
        disk.delete("unmapped");

        var names = onLoop(() -> {
            disk.delete("deleted");
            disk.rename("small", "replaced");
            disk.delete("replaced");
            open.close();
            arena.close();
            return disk.names();
        });

        assertThat(names).isEmpty();
        assertThat(referenced()).containsExactlyInAnyOrder("deleted", "replaced", "closed", "unmapped");
        resume.release();
        awaitEarlierTasks();
        assertThat(referenced()).isEmpty();
    }

    @Test
    void above_the_limit_the_event_loop_closes_a_file_itself() throws Exception {
        disk.create("f", CleanupThread.LARGE_BYTES).close();
        var held = onLoop(() -> {
            for (int i = 0; i < CleanupThread.MAX_OFFERED; i++) disk.open("f").close();
            return referenced();
        });
        assertThat(held).hasSize(CleanupThread.MAX_OFFERED - 1);
    }

    @Test
    void a_waiting_deletion_does_not_delay_fsyncs() throws Exception {
        disk.create("f", 1).close();
        disk.delete("f", loops.lane("a"), () -> {}, _ -> {});
        var fsynced = new CountDownLatch(1);
        disk.fsyncNames(loops.lane("a"), Disk.Fsynced.then(fsynced::countDown, _ -> {}));
        assertThat(fsynced.await(1, TimeUnit.MINUTES)).isTrue();
        assertThat(disk.exists("f")).isTrue();
    }
}
