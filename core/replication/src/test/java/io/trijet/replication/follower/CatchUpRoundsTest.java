// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.follower;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class CatchUpRoundsTest {
    private static final long SHORT = CatchUpRounds.SHORT_ROUND.toNanos();

    private final CatchUpRounds catchUp = new CatchUpRounds();

    @Test
    void a_member_that_has_the_whole_log_is_caught_up_at_once() {
        assertThat(catchUp.isDone(100, 100, 7)).isTrue();
    }

    @Test
    void a_long_catch_up_round_is_followed_by_another_round() {
        assertThat(catchUp.isDone(0, 1_000, 0)).isFalse();
        assertThat(catchUp.isDone(999, 1_500, 5 * SHORT)).isFalse();
        assertThat(catchUp.isDone(1_000, 1_500, 6 * SHORT)).as("a long round").isFalse();
        assertThat(catchUp.isDone(1_499, 1_600, 6 * SHORT + 1)).isFalse();
        assertThat(catchUp.isDone(1_500, 1_600, 7 * SHORT)).as("a short one").isTrue();
    }
}
