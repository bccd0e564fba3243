// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.overload;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.environment.Tuning;
import io.trijet.world.VirtualClock;
import io.trijet.world.World;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class InFlightLimitTest {
    private static final int LARGE_BYTES = 64 << 10;

    private final World world = new World(1);
    private final MemoryBudget memory = MemoryBudget.standard();
    private final InFlightLimit limit = new InFlightLimit(new VirtualClock(world), memory, Tuning.STANDARD);

    private static int fill(ClientWindow window, int size) {
        int count = 0;
        for (; window.isOpen(); count++) window.began(size);
        return count;
    }

    @Test
    void each_connection_may_exceed_the_shared_limit_by_one_request() {
        var counts =
                IntStream.range(0, 100).map(_ -> fill(limit.newWindow(), 1)).summaryStatistics();

        assertThat(counts.getMin()).isOne();
        assertThat(counts.getSum())
                .isBetween((long) InFlightLimit.MAX_COUNT.standard(), InFlightLimit.MAX_COUNT.standard() + 100L);
    }

    @Test
    void a_later_connection_gets_an_equal_share_of_the_limit() {
        var first = limit.newWindow();
        var second = limit.newWindow();
        int ofFirst = fill(first, 1);
        int ofSecond = fill(second, 1);

        for (int i = 0; i < InFlightLimit.MAX_COUNT.standard(); i++) {
            first.ended(1);
            ofFirst += fill(first, 1) - 1;
            second.ended(1);
            ofSecond += fill(second, 1) - 1;
        }

        assertThat(ofFirst - ofSecond).isBetween(-5, 5);
    }

    @Test
    void a_large_message_leaves_room_for_the_small_requests_of_other_connections() {
        assertThat(fill(limit.newWindow(), 4 << 20)).isOne();

        assertThat(fill(limit.newWindow(), InFlightLimit.LIGHT_BYTES.standard() / 32))
                .isEqualTo(32);
        assertThat(fill(limit.newWindow(), 4 << 20)).isOne();
    }

    @Test
    void the_limit_adapts_to_the_rate_at_which_the_node_completes_requests() {
        assertThat(inFlightAfterRounds(InFlightLimit.PERIOD_NANOS / 10))
                .isBetween(InFlightLimit.MAX_BYTES * 3 / 4, InFlightLimit.MAX_BYTES);
        assertThat(inFlightAfterRounds(InFlightLimit.PERIOD_NANOS * 2))
                .isBetween(InFlightLimit.MIN_BYTES.standard() * 3L / 4, (long) InFlightLimit.MIN_BYTES.standard());
    }

    private long inFlightAfterRounds(long commitNanos) {
        var window = limit.newWindow();
        long count = 0;
        for (int round = 0; round < 30; round++) {
            count = fill(window, LARGE_BYTES);
            world.runFor(commitNanos);
            while (!window.isEmpty()) window.ended(LARGE_BYTES);
        }
        return count * LARGE_BYTES;
    }

    @Test
    void at_the_memory_budget_a_connection_has_one_request_and_is_resumed_once_when_that_ends() {
        memory.open(MemoryHolder.HTTP_RESPONSES).reserve(memory.limitBytes(MemoryShare.REQUESTS));
        var window = limit.newWindow();
        var resumed = new AtomicInteger();

        assertThat(fill(window, 1)).isOne();
        window.whenOpen(resumed::incrementAndGet);
        assertThat(resumed).hasValue(0);
        window.ended(1);
        window.began(1);
        window.ended(1);
        assertThat(resumed).hasValue(1);
    }
}
