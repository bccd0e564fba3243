// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.machine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ProcessUsageTest {
    @Test
    void the_cpu_time_of_a_process_is_known_while_it_lives() {
        assertThat(ProcessUsage.cpuNanos(ProcessHandle.current().pid()).orElseThrow())
                .isPositive();
        assertThat(ProcessUsage.cpuNanos(Integer.MAX_VALUE)).isEmpty();
    }

    @Test
    void memory_is_read_from_the_row_that_has_it() {
        assertThat(ProcessUsage.residentBytes("VmPeak:\t 9 kB\nVmRSS:\t    2048 kB\nThreads:\t3\n"))
                .hasValue(2 << 20);
        assertThat(ProcessUsage.residentBytes("Name:\tzombie\n")).isEmpty();
        assertThat(ProcessUsage.residentBytes(ProcessHandle.current().pid()).orElseThrow())
                .isPositive();
    }
}
