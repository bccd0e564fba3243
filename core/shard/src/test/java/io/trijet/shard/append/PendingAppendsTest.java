// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.append;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Tuning;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PendingAppendsTest {
    private final List<String> reported = new ArrayList<>();
    private final PendingAppends waiting = new PendingAppends(10_000, 1_000_000, _ -> false, Tuning.STANDARD);

    @Test
    void waiters_are_reported_in_log_order_once_the_log_is_safe_past_their_record() {
        add(100, 0);
        add(200, 0);
        add(300, 0);

        waiting.safe(250, _ -> {});

        assertThat(reported).containsExactly("100 SAFE", "200 SAFE");
        assertThat(waiting.count()).isOne();
        waiting.safe(300, _ -> {});
        assertThat(reported).hasSize(3);
        assertThat(waiting.bytes()).isZero();
    }

    @Test
    void a_record_that_ends_at_the_safe_end_is_safe_and_one_that_ends_after_it_is_not() {
        add(100, 0);

        waiting.safe(99, _ -> {});
        assertThat(reported).isEmpty();

        waiting.safe(100, _ -> {});
        assertThat(reported).containsExactly("100 SAFE");
    }

    @Test
    void an_expired_append_gets_the_timeout_outcome_for_its_record_end() {
        add(100, 10);
        add(200, 20);
        add(300, 30);

        waiting.expire(20, end -> end == 100 ? AppendOutcome.REPLICA_TIMEOUT : AppendOutcome.FLUSH_TIMEOUT);

        assertThat(reported).containsExactly("100 REPLICA_TIMEOUT", "200 FLUSH_TIMEOUT");
        assertThat(waiting.firstDeadlineNanos()).isEqualTo(30);
    }

    @Test
    void the_count_is_bounded() {
        var small = new PendingAppends(2, 1_000, _ -> false, Tuning.STANDARD);
        small.add(1, 0, 1, AppendListener.NOBODY);
        assertThat(small.hasRoom(1)).isTrue();
        small.add(2, 0, 1, AppendListener.NOBODY);
        assertThat(small.hasRoom(1)).isFalse();
    }

    @Test
    void the_reserve_is_bounded() {
        var small = new PendingAppends(2, 1_000, _ -> false, Tuning.STANDARD);
        for (int end = 0; end < 10_000 && small.hasReserve(); end++) small.add(end, 0, 1, AppendListener.NOBODY);
        assertThat(small.count()).isEqualTo(2 + PendingAppends.RESERVE_COUNT);
    }

    @Test
    void no_append_is_admitted_behind_a_stalled_record() {
        var stalled = new PendingAppends(100, 1_000, deadline -> deadline < 20, Tuning.STANDARD);
        assertThat(stalled.hasRoom(1)).isTrue();
        stalled.add(100, 10, 1, AppendListener.NOBODY);
        stalled.add(200, 20, 1, AppendListener.NOBODY);
        assertThat(List.of(stalled.hasRoom(1), stalled.hasReserve())).containsOnly(false);
        stalled.safe(100, _ -> {});
        assertThat(List.of(stalled.hasRoom(1), stalled.hasReserve())).containsOnly(true);
    }

    @Test
    void the_bytes_are_bounded_and_a_lone_waiter_always_fits() {
        var small = new PendingAppends(100, 1_000, _ -> false, Tuning.STANDARD);
        assertThat(small.hasRoom(5_000)).isTrue();
        small.add(1, 0, 600, AppendListener.NOBODY);
        assertThat(small.hasRoom(400)).isTrue();
        assertThat(small.hasRoom(401)).isFalse();
    }

    @Test
    void a_waiter_may_add_another_while_it_is_notified() {
        waiting.add(100, 0, 1, outcome -> add(200, 0));

        waiting.safe(150, _ -> {});

        assertThat(waiting.count()).isOne();
    }

    /// The ring starts with `seed` slots, and alternately fills and drains.
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void the_ring_behaves_like_a_queue_while_it_grows_and_wraps(int seed) {
        record Append(long end, int size) {}
        var random = new Random(seed);
        var ring = new PendingAppends(10_000, 1_000_000, _ -> false, _ -> seed);
        var model = new ArrayDeque<Append>();
        for (int step = 0; step < 600; step++) {
            var expected = new ArrayList<String>();
            if (model.isEmpty() || random.nextInt(10) < (step % 200 < 130 ? 9 : 2)) {
                var append = new Append(step, random.nextInt(100));
                model.add(append);
                ring.add(append.end, 10 * append.end, append.size, outcome -> reported.add(append.end + " " + outcome));
            } else {
                long until = model.getFirst().end + random.nextInt(-1, 5);
                var outcome = random.nextBoolean() ? AppendOutcome.SAFE : AppendOutcome.FLUSH_TIMEOUT;
                if (outcome == AppendOutcome.SAFE) ring.safe(until, _ -> {});
                else ring.expire(10 * until, _ -> outcome);
                while (!model.isEmpty() && model.getFirst().end <= until)
                    expected.add(model.remove().end + " " + outcome);
            }
            assertThat(reported).isEqualTo(expected);
            reported.clear();
            assertThat(ring.count()).isEqualTo(model.size());
            assertThat(ring.bytes())
                    .isEqualTo(model.stream().mapToLong(Append::size).sum());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 500, 1023})
    void a_burst_grows_the_ring_wherever_its_head_is(int head) {
        for (int end = 1; end <= head; end++) add(end, 0);
        waiting.safe(head, _ -> {});

        for (int end = head + 1; end <= 9_000; end++) add(end, end);
        var deadlines = new ArrayList<Long>();
        waiting.safe(9_000, deadlines::add);

        assertThat(reported)
                .isEqualTo(LongStream.rangeClosed(1, 9_000)
                        .mapToObj(end -> end + " SAFE")
                        .toList());
        assertThat(deadlines)
                .isEqualTo(LongStream.rangeClosed(head + 1, 9_000).boxed().toList());
        assertThat(waiting.bytes()).isZero();
    }

    private void add(long end, long deadline) {
        waiting.add(end, deadline, 10, outcome -> reported.add(end + " " + outcome));
    }
}
