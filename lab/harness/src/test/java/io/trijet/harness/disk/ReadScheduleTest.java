// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.disk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ReadScheduleTest {
    private final ReadSchedule oneBytePerNano = new ReadSchedule(1_000_000_000);

    @Test
    void concurrent_reads_share_the_throughput_but_not_the_latency() {
        oneBytePerNano.setLatency(1_000);
        assertThat(oneBytePerNano.add(10, 0)).isEqualTo(1_010);
        assertThat(oneBytePerNano.add(10, 0)).isEqualTo(1_020);
        assertThat(oneBytePerNano.add(10, 500)).as("idle time is not saved up").isEqualTo(1_010);
    }

    @Test
    void without_a_latency_nothing_is_delayed() {
        assertThat(oneBytePerNano.add(1 << 20, 0)).isZero();
    }
}
