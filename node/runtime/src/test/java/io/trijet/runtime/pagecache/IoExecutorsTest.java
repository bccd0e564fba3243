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
    private static final int MAX_NICE = 19;

    private static int ownNice() throws IOException {
        var stat = Files.readString(Path.of("/proc/thread-self/stat"));
        return Integer.parseInt(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[16]);
    }

    @Test
    void only_the_io_thread_gets_a_lower_priority() throws Exception {
        int before = ownNice();
        try (var pool = IoExecutors.pool("test", 1)) {
            assertThat(pool.submit(IoExecutorsTest::ownNice).get()).isEqualTo(Math.min(before + 5, MAX_NICE));
        }
        assertThat(ownNice()).isEqualTo(before);
    }
}
