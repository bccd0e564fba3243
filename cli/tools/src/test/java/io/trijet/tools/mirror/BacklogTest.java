// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.tools.mirror.Backlog.Lag;
import org.junit.jupiter.api.Test;

final class BacklogTest {
    private final Backlog backlog = new Backlog(1_000);

    @Test
    void what_was_read_waits_until_it_is_copied_and_more_may_come_meanwhile() {
        assertThat(backlog.lag(1_500)).isEqualTo(new Lag(-1, 500, 0));
        backlog.saw(10, 30);
        backlog.waitsSince(400);
        assertThat(backlog.lag(2_000)).isEqualTo(new Lag(20, 1_600, 0));
        backlog.saw(10, 210);
        assertThat(backlog.lag(3_000)).isEqualTo(new Lag(200, 2_600, 0));
        backlog.succeeded(210, 4_000);
        assertThat(backlog.lag(5_000)).isEqualTo(new Lag(0, 0, 4_000));
    }

    @Test
    void without_the_source_the_number_is_unknown_and_the_age_counts_from_when_nothing_waited() {
        backlog.saw(10, 10);
        backlog.succeeded(10, 2_000);
        backlog.lostSight();
        assertThat(backlog.lag(62_000)).isEqualTo(new Lag(-1, 60_000, 2_000));
    }
}
