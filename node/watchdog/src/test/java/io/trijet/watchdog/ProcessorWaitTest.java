// SPDX-License-Identifier: Apache-2.0
package io.trijet.watchdog;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A folder in the place of `/proc`; times are in whatever unit the test likes.
final class ProcessorWaitTest {
    private static final Watchdog.Watched NODE = new Watchdog.Watched("n0", 77);

    @TempDir
    private Path processes;

    private void thread(int number, long ran, long waited) throws IOException {
        var folder = Files.createDirectories(processes.resolve("77/task/" + number));
        Files.writeString(folder.resolve("schedstat"), ran + " " + waited + " 9\n");
    }

    @Test
    void a_node_is_starved_if_its_threads_waited_for_half_of_the_time() throws IOException {
        var waits = new ProcessorWait(processes);
        thread(1, 500, 1000);
        thread(2, 500, 1000);
        assertThat(waits.isStarved(NODE, 0)).as("nothing to compare with").isFalse();
        thread(1, 500, 1020);
        thread(2, 500, 1030);
        assertThat(waits.isStarved(NODE, 100)).isTrue();
        thread(2, 500, 1079);
        assertThat(waits.isStarved(NODE, 200)).isFalse();
    }

    @Test
    void a_node_that_runs_or_idles_without_waiting_for_cpu_is_not_starved() throws IOException {
        var waits = new ProcessorWait(processes);
        thread(1, 0, 50);
        waits.isStarved(NODE, 0);
        thread(1, 100, 50);
        assertThat(waits.isStarved(NODE, 100)).isFalse();
        assertThat(waits.isStarved(NODE, 200)).isFalse();
    }

    @Test
    void forgetting_a_node_discards_its_earlier_samples() throws IOException {
        var waits = new ProcessorWait(processes);
        thread(1, 0, 0);
        waits.isStarved(NODE, 0);
        waits.forget("n0");
        thread(1, 0, 100);
        assertThat(waits.isStarved(NODE, 100)).isFalse();
    }

    @Test
    void no_node_counts_as_starved_without_scheduler_statistics() throws IOException {
        var waits = new ProcessorWait(processes);
        assertThat(waits.isStarved(NODE, 0)).isFalse();
        Files.createDirectories(processes.resolve("77/task/1"));
        assertThat(waits.isStarved(NODE, 100)).isFalse();
        assertThat(waits.isStarved(NODE, 200)).isFalse();
    }
}
