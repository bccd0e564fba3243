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
    void the_last_member_is_no_majority_while_those_that_left_are_still_connected() {
        assertThat(agreed(RIGHT - DAY, 1, RIGHT, RIGHT)).hasValue(RIGHT);
        assertThat(agreed(RIGHT - DAY, 1, RIGHT)).isEmpty();
    }

    @Test
    void a_majority_agrees_whatever_the_rest_says() {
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
    void the_members_time_is_used_at_once_and_kept_when_they_are_gone() {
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
    void the_members_time_goes_on_when_a_clock_that_was_behind_is_set_ahead() {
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
    void alone_a_jump_is_believed_once_the_clock_has_stayed_there() {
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
    void alone_a_clock_behind_what_is_stored_is_not_used_until_it_is_put_right() {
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
    void alone_no_jump_goes_behind_what_is_stored() {
        alone(RIGHT - DAY, RIGHT);
        pass(Duration.ofMinutes(11));
        assertThat(alone(RIGHT - DAY, RIGHT)).isEqualTo(RIGHT);
        pass(Duration.ofMinutes(11));
        assertThat(alone(RIGHT - DAY, RIGHT)).isEqualTo(RIGHT);
    }
}
