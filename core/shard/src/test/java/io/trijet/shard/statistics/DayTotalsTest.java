// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.shard.statistics.DayTotals.Totals;
import io.trijet.world.VirtualClock;
import io.trijet.world.World;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class DayTotalsTest {
    private static final long DAY = Duration.ofDays(1).toMillis();

    private final VirtualClock clock = new VirtualClock(new World(1));
    private final DayTotals totals = new DayTotals(clock);

    private void pass(long millis) {
        clock.jumpWall(millis);
        totals.rollOver();
    }

    @Test
    void the_totals_are_recorded_at_each_midnight() {
        totals.in(10);
        pass(DAY - 1);
        assertThat(totals.today()).isEqualTo(new Totals(0, 0));
        pass(1);
        totals.in(5);
        totals.out(2);
        assertThat(totals.today()).isEqualTo(new Totals(10, 0));
        pass(DAY);
        assertThat(totals.yesterday()).isEqualTo(new Totals(10, 0));
        assertThat(totals.today()).isEqualTo(new Totals(15, 2));
        assertThat(totals.now()).isEqualTo(new Totals(15, 2));
    }

    @Test
    void nothing_is_counted_for_days_that_were_skipped() {
        totals.in(10);
        pass(3 * DAY);
        assertThat(totals.yesterday()).isEqualTo(totals.today()).isEqualTo(new Totals(10, 0));
    }

    @Test
    void a_clock_that_is_set_back_does_not_begin_a_day_again() {
        totals.in(10);
        pass(DAY);
        pass(-DAY / 2);
        totals.in(1);
        pass(DAY / 2);
        assertThat(totals.today()).isEqualTo(new Totals(10, 0));
    }
}
