// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.trijet.runtime.metrics.CountingMeter;
import io.trijet.runtime.metrics.ServerMetric;
import org.junit.jupiter.api.Test;

final class LongestTaskTest {
    private final CountingMeter meter = new CountingMeter();

    private long reported() {
        return meter.count(ServerMetric.LONGEST_TASK_NANOS);
    }

    @Test
    void a_task_is_reported_for_a_minute_and_then_the_next_longest() {
        var longest = new LongestTask();
        longest.reportTo(meter);
        longest.record(9);
        for (int period = 1; period < LongestTask.PERIOD_COUNT; period++) {
            longest.record(5);
            longest.advance();
            assertThat(reported()).isEqualTo(9);
        }
        longest.advance();
        assertThat(reported()).isEqualTo(5);
    }

    @Test
    void the_tasks_of_lanes_are_measured() {
        try (var loops = new EventLoops(2, new SystemClock(), 1, _ -> {})) {
            loops.countIn(meter);
            loops.lane("broker-a").post(Thread::yield);
            await().until(() -> reported() > 0);
        }
    }
}
