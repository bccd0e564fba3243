// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class ProcessTableTest {
    @Test
    void cpu_times_are_read_in_the_formats_of_posix_and_macos() {
        assertThat(ProcessTable.parseNanos("1-02:03:04"))
                .hasValue(Duration.parse("P1DT2H3M4S").toNanos());
        assertThat(ProcessTable.parseNanos("123:04.25"))
                .hasValue(Duration.parse("PT123M4.25S").toNanos());
        assertThat(ProcessTable.parseNanos("-")).isEmpty();
    }

    @Test
    @Tag("long")
    @Tag("needs:ps")
    void a_process_is_reported_until_it_ends() throws Exception {
        var process = new ProcessBuilder("sh", "-c", "read line; kill -STOP $$").start();
        try {
            assertThat(ProcessTable.isStopped(process.pid())).isFalse();
            process.getOutputStream().close();
            await().until(() -> ProcessTable.isStopped(process.pid()));
            assertThat(ProcessTable.cpuNanos(process.pid())).isPresent();
        } finally {
            process.destroyForcibly().waitFor();
        }
        assertThat(ProcessTable.cpuNanos(process.pid())).isEmpty();
    }
}
