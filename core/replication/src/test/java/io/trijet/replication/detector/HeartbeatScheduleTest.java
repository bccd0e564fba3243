// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.detector;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class HeartbeatScheduleTest {
    private static final Duration TENTH = Duration.ofMillis(100);

    private static long nanos(long millis) {
        return Duration.ofMillis(millis).toNanos();
    }

    @Test
    void heartbeats_are_scheduled_on_multiples_of_the_interval() {
        assertThat(HeartbeatSchedule.after(nanos(0), TENTH)).isEqualTo(nanos(100));
        assertThat(HeartbeatSchedule.after(nanos(99), TENTH)).isEqualTo(nanos(100));
        assertThat(HeartbeatSchedule.after(nanos(100), TENTH)).isEqualTo(nanos(200));
        assertThat(HeartbeatSchedule.after(nanos(5_730), TENTH)).isEqualTo(nanos(5_800));
    }

    @Test
    void every_second_half_interval_tick_falls_on_a_full_interval() {
        var half = TENTH.dividedBy(2);
        long first = HeartbeatSchedule.after(nanos(120), half);
        long second = HeartbeatSchedule.after(first, half);

        assertThat(HeartbeatSchedule.count(first, TENTH)).isEqualTo(1);
        assertThat(HeartbeatSchedule.count(second, TENTH)).isEqualTo(2);
        assertThat(second).isEqualTo(HeartbeatSchedule.after(nanos(120), TENTH));
    }

    /// The monotonic clock has no origin: it may be negative.
    @Test
    void the_schedule_works_for_negative_clock_values() {
        assertThat(HeartbeatSchedule.after(nanos(-250), TENTH)).isEqualTo(nanos(-200));
        assertThat(HeartbeatSchedule.after(nanos(-100), TENTH)).isZero();
        assertThat(HeartbeatSchedule.count(nanos(-1), TENTH)).isEqualTo(-1);
    }
}
