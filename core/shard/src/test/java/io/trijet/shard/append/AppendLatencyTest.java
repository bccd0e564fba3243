// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.append;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class AppendLatencyTest {
    private static final long MILLI = 1_000_000;
    private static final long MINUTE = 60_000 * MILLI;

    private final AppendLatency times = new AppendLatency(5);

    @Test
    void times_are_counted_by_length_and_reported_once_their_minute_is_over() {
        for (long millis : new long[] {0, 1, 9, 10, 9_999, 10_000, 70_000}) times.add(millis * MILLI, 5);
        assertThat(times.lastMinute(MINUTE)).containsOnly(0);
        assertThat(times.lastMinute(5 + MINUTE)).containsExactly(1, 2, 1, 0, 0, 0, 0, 0, 0, 0, 0, 1, 2);
        assertThat(times.lastMinute(5 + 2 * MINUTE)).containsOnly(0);
        assertThat(times.longestMillis()).isEqualTo(70_000);
    }

    @Test
    void a_minute_in_which_nobody_looked_is_not_the_last_one() {
        times.add(MILLI, 5);
        assertThat(times.lastMinute(5 + 2 * MINUTE)).containsOnly(0);
    }

    @Test
    void the_bound_of_a_class_is_above_its_times_by_a_quarter_at_most() {
        for (long micros = 4; micros < 100_000_000; micros += 1 + micros / 7) {
            var one = new AppendLatency(0);
            one.add(micros * 1_000, 0);
            assertThat(one.counts().firstKey()).isBetween(micros + 1, micros + Math.max(1, micros / 4));
        }
    }
}
