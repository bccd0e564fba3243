// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Tuning;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ServedWaitsTest {
    private final ServedWaits waits = new ServedWaits(Tuning.STANDARD);
    private final List<String> heard = new ArrayList<>();

    @Test
    void a_wait_ends_when_its_position_is_served_or_its_deadline_passes() {
        waits.add(100, 1_000, () -> heard.add("at 100"));
        waits.add(200, 2_000, () -> heard.add("at 200"));
        waits.add(300, 3_000, () -> heard.add("at 300"));

        waits.release(99, 0);
        assertThat(heard).isEmpty();
        waits.release(100, 0);
        assertThat(heard).containsExactly("at 100");
        waits.release(100, 2_000);
        assertThat(heard).containsExactly("at 100", "at 200");
        assertThat(waits.isEmpty()).isFalse();
    }

    @Test
    void a_wait_added_by_a_callback_is_not_released_in_the_same_pass() {
        waits.add(100, 1_000, () -> waits.add(200, 1_000, () -> heard.add("again")));
        waits.releaseAll();
        assertThat(heard).isEmpty();
        waits.releaseAll();
        assertThat(heard).containsExactly("again");
    }

    @Test
    void one_wait_above_the_limit_releases_the_oldest() {
        for (int i = 0; i < ServedWaits.MAX.standard(); i++) {
            int number = i;
            waits.add(i, 1, () -> heard.add("wait " + number));
        }
        assertThat(heard).isEmpty();
        waits.add(ServedWaits.MAX.standard(), 1, () -> heard.add("one more"));
        assertThat(heard).containsExactly("wait 0");
    }

    /// Wait `i` is for position `i`, and its deadline is `10 * i`.
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void every_wait_ends_once_and_in_order_when_it_is_served_overdue_or_displaced(int seed) {
        var random = new Random(seed);
        var bounded = new ServedWaits(_ -> 2 * seed);
        var ended = new ArrayList<Integer>();
        int expected = 0;
        for (int i = 0; i < 150; i++) {
            int number = i;
            bounded.add(number, 10L * number, () -> ended.add(number));
            expected = Math.max(expected, number + 1 - 2 * seed);
            if (random.nextInt(4) == 0) {
                int served = number - random.nextInt(12);
                int overdue = number - random.nextInt(12);
                bounded.release(served, 10L * overdue);
                expected = Math.max(expected, Math.max(served, overdue) + 1);
            }
            assertThat(ended).isEqualTo(IntStream.range(0, expected).boxed().toList());
        }
    }
}
