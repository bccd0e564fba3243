// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class RunFiguresTest {
    @Test
    void simulation_figures_are_reported_per_cpu_minute() {
        var one = new RunFigures(3_000_000, 500, 7, 2, 9, 1_800 * RunPlan.SECOND);
        var both = one.plus(one);
        assertThat(both.perCpuMinute(120 * RunPlan.SECOND))
                .isEqualTo(
                        "per CPU minute: 3,000,000 events, 500 acknowledged messages, 7 elections, 2 truncations, 9 recoveries;"
                                + " 2.0 CPU minutes for 1.0 virtual hours");
    }

    @Test
    void a_run_with_zero_cpu_time_does_not_divide_by_zero() {
        assertThat(RunFigures.NONE.perCpuMinute(0)).startsWith("per CPU minute: 0 events");
    }
}
