// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class TopicSizeTest {
    private static final long MAX = 1 << 20;

    private final TopicSize size = new TopicSize(MAX);

    @Test
    void a_topic_that_fits_begins_where_it_did() {
        for (int i = 0; i < 1024; i++) size.add(i * 5000L, 1024);
        assertThat(size.start()).isEmpty();
    }

    @Test
    void the_oldest_leave_and_nearly_all_that_may_stay_stays() {
        for (int i = 0; i < 100_000; i++) {
            size.add(i * 5000L, 1000);
            if (size.start().isEmpty()) continue;
            long stay = i + 1 - size.start().getAsLong() / 5000;
            assertThat(stay * 1000).isBetween(MAX - MAX / 100, MAX);
        }
        assertThat(size.start()).isPresent();
    }

    @Test
    void a_record_leaves_as_a_whole_and_the_youngest_stays() {
        for (int i = 0; i < 10; i++) {
            for (int message = 0; message < 3; message++) size.add(i * 10_000_000L, (int) MAX);
            if (i > 0) assertThat(size.start()).hasValue(i * 10_000_000L);
        }
    }

    @Test
    void what_left_for_another_reason_makes_room() {
        for (int i = 0; i < 1000; i++) size.add(i, 1024);
        size.leaveBelow(500);
        for (int i = 1000; i < 1500; i++) size.add(i, 1024);
        assertThat(size.start()).isEmpty();
        for (int i = 1500; i < 1600; i++) size.add(i, 1024);
        assertThat(size.start()).isPresent();
    }
}
