// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.pagecache;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
final class IoExecutorsTest {
    private static final int SCHED_BATCH = 3;

    private record Scheduling(int policy, int nice) {}

    private static Scheduling ownScheduling() throws IOException {
        var stat = Files.readString(Path.of("/proc/thread-self/stat"));
        var fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return new Scheduling(Integer.parseInt(fields[38]), Integer.parseInt(fields[16]));
    }

    @Test
    void an_io_thread_preempts_no_other_but_keeps_its_cpu_share() throws Exception {
        var before = ownScheduling();
        try (var pool = IoExecutors.pool("test", 1)) {
            assertThat(pool.submit(IoExecutorsTest::ownScheduling).get())
                    .isEqualTo(new Scheduling(SCHED_BATCH, before.nice()));
        }
        assertThat(ownScheduling()).isEqualTo(before);
    }
}
