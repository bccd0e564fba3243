// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class PoliteSendsTest {
    private static final long MILLI = 1_000_000;

    private final List<PoliteSends.Sample> samples = new ArrayList<>();
    private long nowNanos;

    private PoliteSends add(int count, long millis, SendEnd end) {
        for (int i = 0; i < count; i++, nowNanos += millis * MILLI)
            samples.add(new PoliteSends.Sample(nowNanos, nowNanos + millis * MILLI, end));
        return new PoliteSends(samples);
    }

    @Test
    void percentiles_include_failed_sends_and_are_unknown_without_sends() {
        add(98, 1, SendEnd.ACKNOWLEDGED);
        add(1, 40, SendEnd.ACKNOWLEDGED);
        var sends = add(1, 3_000, SendEnd.TIMED_OUT);
        assertThat(sends.millisAt(50)).contains(1.0);
        assertThat(sends.millisAt(99)).contains(40.0);
        assertThat(sends.millisAt(100)).contains(3_000.0);
        assertThat(sends.normalMillis()).isEqualTo(80);
        assertThat(sends.failures()).isEqualTo(Map.of("timed out", 1L));
        assertThat(sends.startedBefore(0).millisAt(50)).isEmpty();
    }

    @Test
    void recovery_needs_a_whole_second_without_a_slow_or_failed_send() {
        add(1, 2_000, SendEnd.ACKNOWLEDGED);
        add(49, 10, SendEnd.ACKNOWLEDGED);
        add(1, 10, SendEnd.BUSY);
        assertThat(add(99, 10, SendEnd.ACKNOWLEDGED).recoverySeconds(1_000 * MILLI, 50))
                .isEmpty();
        assertThat(add(1, 10, SendEnd.ACKNOWLEDGED).recoverySeconds(1_000 * MILLI, 50))
                .contains(1.5);
    }

    @Test
    void sends_that_ended_under_load_do_not_count_for_recovery() {
        add(1, 500, SendEnd.BUSY);
        var sends = add(200, 10, SendEnd.ACKNOWLEDGED);
        assertThat(sends.recoverySeconds(1_000 * MILLI, 50)).contains(0.0);
        assertThat(sends.recoverySeconds(2_000 * MILLI, 50)).isEmpty();
    }
}
