// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.clock.ClockRule.Choice;
import io.trijet.replication.clock.ClockRule.Seen;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/// Clocks are given by their origins, so a right clock is always the same number.
final class ClockRuleTest {
    private static final long RIGHT = 1_700_000_000_000L;
    private static final long DAY = Duration.ofDays(1).toMillis();
    private static final long LONG_AGO = RIGHT - 30 * DAY;

    private Choice choice = Choice.of(RIGHT, RIGHT, 0);
    private long nanos;

    private long alone(long own) {
        return alone(own, LONG_AGO);
    }

    private long alone(long own, long certain) {
        choice = ClockRule.next(choice, new Seen(own, OptionalLong.empty(), false, false, certain, nanos));
        return choice.used();
    }

    private void pass(Duration time) {
        nanos += time.toNanos();
    }

    private static OptionalLong agreed(long own, int members, Long... others) {
        return ClockAgreement.of(own, List.of(others), members);
    }

    @Test
    void departed_members_that_are_still_connected_count_towards_the_clock_majority() {
        assertThat(agreed(RIGHT - DAY, 1, RIGHT, RIGHT)).hasValue(RIGHT);
        assertThat(agreed(RIGHT - DAY, 1, RIGHT)).isEmpty();
    }

    @Test
    void a_majority_of_clocks_decides_the_time_despite_outliers() {
        assertThat(agreed(RIGHT, 3, RIGHT + 400)).hasValue(RIGHT);
        assertThat(agreed(RIGHT, 3, RIGHT + 400, RIGHT + DAY)).hasValue(RIGHT);
        assertThat(agreed(RIGHT + DAY, 3, RIGHT, RIGHT + 400)).hasValue(RIGHT + 400);
        assertThat(agreed(RIGHT, 5, RIGHT - 1_000, RIGHT - DAY, RIGHT + DAY, RIGHT))
                .hasValue(RIGHT);
        assertThat(agreed(RIGHT, 2, RIGHT)).hasValue(RIGHT);
    }

    @Test
    void there_is_no_agreement_without_a_majority_of_all_members() {
        assertThat(agreed(RIGHT, 1)).isEmpty();
        assertThat(agreed(RIGHT, 3)).isEmpty();
        assertThat(agreed(RIGHT, 3, RIGHT + DAY)).isEmpty();
        assertThat(agreed(RIGHT, 3, RIGHT + DAY, RIGHT - DAY)).isEmpty();
        assertThat(agreed(RIGHT, 2, RIGHT + 1_001)).isEmpty();
        assertThat(agreed(RIGHT, 5, RIGHT)).isEmpty();
        assertThat(agreed(RIGHT, 4, RIGHT)).isEmpty();
    }

    @Test
    void the_agreed_time_is_adopted_at_once_and_kept_without_the_other_members() {
        long wrong = RIGHT + 100 * DAY;
        choice = Choice.of(wrong, wrong, 0);
        choice = ClockRule.next(choice, new Seen(wrong, OptionalLong.of(RIGHT), false, false, LONG_AGO, nanos));
        assertThat(choice.used()).isEqualTo(RIGHT);
        choice = ClockRule.next(choice, new Seen(wrong, OptionalLong.of(RIGHT + 90), true, false, LONG_AGO, nanos));
        assertThat(choice.used()).as("no more exact than the comparison").isEqualTo(RIGHT);
        pass(Duration.ofDays(3));
        assertThat(alone(wrong)).isEqualTo(RIGHT);
        assertThat(alone(RIGHT + 3)).as("put right").isEqualTo(RIGHT + 3);
    }

    /// One that nobody knows better is believed when it is no longer behind what is stored.
    @Test
    void the_agreed_time_is_kept_when_a_slow_local_clock_jumps_ahead() {
        long behind = LONG_AGO - DAY;
        choice = Choice.of(RIGHT, behind, 0);
        choice = ClockRule.next(choice, new Seen(RIGHT + DAY, OptionalLong.empty(), true, false, LONG_AGO, nanos));
        assertThat(choice.used()).isEqualTo(RIGHT);
        choice = Choice.of(RIGHT, behind, 0);
        assertThat(alone(RIGHT + DAY)).isEqualTo(RIGHT + DAY);
    }

    @Test
    void small_corrections_are_followed_at_once() {
        assertThat(alone(RIGHT + 500)).isEqualTo(RIGHT + 500);
        assertThat(alone(RIGHT)).isEqualTo(RIGHT);
    }

    @Test
    void a_lone_node_accepts_a_clock_jump_once_the_clock_has_been_stable_for_ten_minutes() {
        for (long jump : List.of(DAY, -DAY)) {
            choice = Choice.of(RIGHT, RIGHT, nanos);
            assertThat(alone(RIGHT + jump)).isEqualTo(RIGHT);
            pass(Duration.ofMinutes(9));
            assertThat(alone(RIGHT + jump + 100)).isEqualTo(RIGHT);
            assertThat(alone(RIGHT + 2 * jump)).as("another one begins anew").isEqualTo(RIGHT);
            pass(Duration.ofMinutes(9));
            assertThat(alone(RIGHT + 2 * jump)).isEqualTo(RIGHT);
            pass(Duration.ofMinutes(1));
            assertThat(alone(RIGHT + 2 * jump)).isEqualTo(RIGHT + 2 * jump);
        }
    }

    @Test
    void a_lone_node_ignores_a_clock_behind_its_stored_time_until_it_is_corrected() {
        long certain = RIGHT - DAY;
        long stored = RIGHT - 1_000;
        long behind = certain - ClockRule.BEHIND_MILLIS - 1;
        choice = ClockRule.first(behind, stored, certain, nanos);
        assertThat(choice.used()).isEqualTo(stored);
        pass(Duration.ofDays(1));
        assertThat(alone(behind, certain)).isEqualTo(stored);
        assertThat(alone(RIGHT, certain)).isEqualTo(RIGHT);
        assertThat(ClockRule.first(behind + 1, stored, certain, nanos).used()).isEqualTo(behind + 1);
    }

    @Test
    void a_lone_node_never_follows_a_clock_jump_to_before_its_stored_time() {
        alone(RIGHT - DAY, RIGHT);
        pass(Duration.ofMinutes(11));
        assertThat(alone(RIGHT - DAY, RIGHT)).isEqualTo(RIGHT);
        pass(Duration.ofMinutes(11));
        assertThat(alone(RIGHT - DAY, RIGHT)).isEqualTo(RIGHT);
    }
}
