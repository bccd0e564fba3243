// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.runtime.BlockedLoopRule.Observation;
import io.trijet.runtime.BlockedLoopRule.State;
import io.trijet.runtime.BlockedLoopRule.Thresholds;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class BlockedLoopRuleTest {
    private static final long STEP = Duration.ofMillis(100).toNanos();
    private static final Thresholds THRESHOLDS = new Thresholds(Duration.ofSeconds(1), Duration.ofMillis(500));
    private static final Observation RUNS = new Observation(true, false, STEP);
    private static final Observation WAITS = new Observation(false, false, STEP);
    private static final Observation WANTS_PROCESSOR = new Observation(false, true, STEP);

    private State state = State.AT_START;

    private boolean isBlockedAfter(int looks, Observation look) {
        for (int i = 0; i < looks; i++) state = BlockedLoopRule.next(state, look, THRESHOLDS);
        return state.isBlocked();
    }

    @Test
    void a_loop_that_waits_for_the_kernel_for_a_second_is_blocked() {
        assertThat(isBlockedAfter(9, WAITS)).isFalse();
        assertThat(isBlockedAfter(1, WAITS)).isTrue();
    }

    @Test
    void a_loop_that_runs_between_long_waits_is_not_blocked() {
        assertThat(isBlockedAfter(9, WAITS)).isFalse();
        assertThat(isBlockedAfter(1, RUNS)).isFalse();
        assertThat(isBlockedAfter(9, WAITS)).isFalse();
    }

    @Test
    void a_loop_that_is_starved_of_cpu_is_never_blocked() {
        assertThat(isBlockedAfter(1_000, WANTS_PROCESSOR)).isFalse();
        assertThat(isBlockedAfter(10, WAITS)).isTrue();
    }

    @Test
    void a_blocked_loop_counts_as_recovered_after_half_a_second_of_running() {
        assertThat(isBlockedAfter(10, WAITS)).isTrue();
        assertThat(isBlockedAfter(4, RUNS)).isTrue();
        assertThat(isBlockedAfter(1, WANTS_PROCESSOR)).isTrue();
        assertThat(isBlockedAfter(4, RUNS)).isTrue();
        assertThat(isBlockedAfter(1, RUNS)).isFalse();
    }

    @Test
    void a_waiting_loop_is_reported_as_hung_sooner_than_a_busy_one() {
        assertThat(isBlockedAfter(15, WANTS_PROCESSOR)).isFalse();
        assertThat(BlockedLoopRule.isHung(state, 15 * STEP)).isFalse();
        assertThat(BlockedLoopRule.isHung(state, 20 * STEP)).isTrue();

        assertThat(isBlockedAfter(1, RUNS)).isFalse();
        assertThat(isBlockedAfter(4, WAITS)).isFalse();
        assertThat(BlockedLoopRule.isHung(state, 5 * STEP)).isTrue();
    }

    @Test
    void thresholds_must_be_positive() {
        assertThatThrownBy(() -> new Thresholds(Duration.ZERO, Duration.ofSeconds(1)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Thresholds(Duration.ofSeconds(1), Duration.ofNanos(-1)))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
