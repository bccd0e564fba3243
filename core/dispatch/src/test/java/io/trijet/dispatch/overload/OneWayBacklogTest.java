// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.overload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node stores ten one-way sends per millisecond, and drops any number.
final class OneWayBacklogTest {
    private static final int CLIENT_QUEUE = 65_535;
    private static final int STORED_PER_MILLI = 10;

    private final SendBacklog backlog = new SendBacklog();
    private final ArrayDeque<Long> unread = new ArrayDeque<>();
    private long nowMillis;
    private long skewMillis = 1_700_000_000_000L;

    /// It overflows during each test.
    private int opaque = Integer.MAX_VALUE - 20_000;

    private int stored;
    private int dropped;
    private int mostUnread;

    private void offer(int perMilli, int millis) {
        for (int i = 0; i < millis; i++, nowMillis++) {
            unread.addAll(Collections.nCopies(perMilli, nowMillis + skewMillis));
            mostUnread = Math.max(mostUnread, unread.size());
            int goal = stored + STORED_PER_MILLI;
            while (stored < goal && !unread.isEmpty()) {
                if (backlog.isExcess(opaque++, unread.remove(), nowMillis * 1_000_000)) dropped++;
                else stored++;
            }
            if (!unread.isEmpty()) backlog.paused(nowMillis * 1_000_000);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {12, 15, 20})
    void lasting_overload_never_fills_the_clients_queue_and_the_node_stores_all_it_can(int perMilli) {
        offer(5, 20_000);
        offer(perMilli, 60_000);

        assertThat(mostUnread).isBetween(40_000, CLIENT_QUEUE);
        assertThat(stored).isEqualTo(5 * 20_000 + STORED_PER_MILLI * 60_000);
    }

    @Test
    void a_single_burst_that_fits_the_clients_queue_is_stored_whole() {
        offer(1_000, 65);
        offer(0, 7_000);

        assertThat(stored).isEqualTo(65_000);
    }

    @Test
    void an_earlier_flood_does_not_count_against_a_burst() {
        offer(1_000, 80);
        offer(0, 10_000);
        stored = 0;

        offer(1_000, 20);
        offer(0, 3_000);

        assertThat(stored).isEqualTo(20_000);
    }

    @Test
    void bursts_below_the_limit_are_stored_whole() {
        for (int burst = 0; burst < 10; burst++) {
            offer(490, 100);
            offer(0, 5_000);
        }

        assertThat(stored).isEqualTo(490_000);
    }

    /// The process makes 100,000 other requests per second, and its 200 one-way sends come to wait for 2 s.
    @Test
    void a_few_one_way_sends_among_many_other_requests_are_kept() {
        for (long bornMillis = 0; bornMillis < 60_000; bornMillis += 5) {
            long nowNanos = (bornMillis + bornMillis / 30) * 1_000_000;
            backlog.paused(nowNanos);
            opaque += 500;
            if (backlog.isExcess(opaque, skewMillis + bornMillis, nowNanos)) dropped++;
        }
        assertThat(dropped).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {-3_600_000, -6_000, 3_600_000})
    void a_step_of_the_clients_clock_drops_nothing(long stepMillis) {
        offer(11, 10_000);
        skewMillis += stepMillis;
        offer(11, 10_000);

        assertThat(dropped).isZero();
    }
}
