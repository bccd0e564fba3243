// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SealTimesTest {
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
    private static final long SECOND = 1_000_000_000L;

    private final LogFixture fixture = new LogFixture(1);

    private static void fill(LogFixture fixture, CommitLog log) throws IOException {
        fixture.on(() -> {
            for (int i = 0; i < 60; i++) LogFixture.append(log, 1, LogFixture.text(i));
        });
        fixture.persist(log);
    }

    private static List<Long> ages(CommitLog log) {
        return log.segments().stream()
                .filter(SegmentInfo::isSealed)
                .map(SegmentInfo::ageMillis)
                .toList();
    }

    @Test
    void a_wall_clock_change_does_not_affect_the_age_of_a_segment_sealed_by_this_process() throws IOException {
        var log = fixture.format();
        fixture.node.clock().setWall(DAY_MILLIS);
        fill(fixture, log);
        fixture.world.runFor(10 * SECOND);
        fixture.node.clock().setWall(-DAY_MILLIS);
        assertThat(ages(log)).isNotEmpty().allMatch(age -> age >= 10_000 && age < 12_000);
    }

    @Test
    void a_seal_time_in_the_future_is_replaced_by_the_current_time() throws IOException {
        fixture.node.clock().setWall(DAY_MILLIS);
        var log = fixture.format();
        fill(fixture, log);
        fixture.on(log::close);
        fixture.node.clock().setWall(0);

        var again = fixture.open();
        assertThat(ages(again)).isNotEmpty().containsOnly(0L);
        fixture.world.runFor(10 * SECOND);
        assertThat(ages(again)).allMatch(age -> age >= 10_000 && age < 12_000);
        fixture.on(again::close);

        fixture.node.kill();
        fixture.node.start();
        assertThat(ages(fixture.open())).as("it was written down").allMatch(age -> age >= 10_000 && age < 12_000);
    }
}
