// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.overload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SendBacklogTest {
    private static final long MAX_WAIT_NANOS = 1_500_000_000L;
    private static final long CLIENT_MILLIS = 1_700_000_000_000L;

    private final SendBacklog backlog = new SendBacklog();

    /// The times, every 100 ms of ten seconds with pauses, at which a send is late.
    private List<Long> lateAt(LongUnaryOperator stampAt, boolean drains) {
        var late = new ArrayList<Long>();
        for (long millis = 0; millis < 10_000; millis += 100) {
            backlog.paused(millis * 1_000_000);
            if (backlog.isLate(
                    CLIENT_MILLIS + stampAt.applyAsLong(millis),
                    millis * 1_000_000,
                    MAX_WAIT_NANOS,
                    SendShedder.GRACE_NANOS)) late.add(millis);
            if (drains && millis % 500 == 0) backlog.drained();
        }
        return late;
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -3_600_000, 3_600_000})
    void a_send_is_late_beyond_the_limit_whatever_the_clients_clock_shows(long skewMillis) {
        assertThat(lateAt(millis -> skewMillis + millis / 2, false)).startsWith(5_600L);
    }

    @Test
    void a_backlog_that_does_not_grow_is_served() {
        assertThat(lateAt(millis -> millis, false)).isEmpty();
    }

    @Test
    void shedding_goes_on_while_the_node_does_not_catch_up() {
        assertThat(lateAt(millis -> Math.max(millis / 2, millis - 3_000), false))
                .startsWith(5_600L)
                .endsWith(9_900L)
                .hasSize(44);
    }

    @Test
    void bursts_that_end_by_themselves_are_served() {
        assertThat(lateAt(millis -> millis / 4_000 * 4_000 + millis % 4_000 / 100, false))
                .isEmpty();
    }

    @Test
    void a_constant_client_timestamp_is_ignored() {
        assertThat(lateAt(_ -> 0, false)).isEmpty();
    }

    @Test
    void client_timestamps_are_ignored_while_the_node_regularly_catches_up() {
        assertThat(lateAt(millis -> millis / 10, true)).isEmpty();
    }

    @Test
    void a_client_clock_that_is_set_back_causes_at_most_three_seconds_of_shedding() {
        assertThat(lateAt(millis -> millis < 4_000 ? millis / 10 * 9 : millis - 3_000, false))
                .startsWith(6_500L)
                .endsWith(9_500L);
    }

    @Test
    void only_a_few_sends_right_after_a_shed_one_are_shed_unread() {
        assertThat(backlog.shedsUnread(0)).isFalse();
        long shedNanos = lateAt(millis -> millis / 2, false).getLast() * 1_000_000;

        assertThat(backlog.shedsUnread(shedNanos + SendBacklog.UNREAD_NANOS + 1))
                .isFalse();
        for (int i = 0; i < SendBacklog.UNREAD_SENDS; i++)
            assertThat(backlog.shedsUnread(shedNanos)).isTrue();
        assertThat(backlog.shedsUnread(shedNanos)).isFalse();
    }

    @Test
    void shedding_ends_once_a_send_arrives_on_time() {
        lateAt(millis -> millis / 2, false);

        assertThat(backlog.isLate(CLIENT_MILLIS + 10_000, 12_000_000_000L, MAX_WAIT_NANOS, SendShedder.GRACE_NANOS))
                .isTrue();
        assertThat(backlog.isLate(CLIENT_MILLIS + 12_000, 12_000_000_000L, MAX_WAIT_NANOS, SendShedder.GRACE_NANOS))
                .isFalse();
        assertThat(backlog.isLate(CLIENT_MILLIS + 12_000, 14_000_000_000L, MAX_WAIT_NANOS, SendShedder.GRACE_NANOS))
                .isFalse();
        assertThat(backlog.exists()).isFalse();
    }
}
