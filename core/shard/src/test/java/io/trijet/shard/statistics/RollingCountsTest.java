// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.MemoryBudget;
import java.util.ArrayDeque;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class RollingCountsTest {
    private static final int HOUR = Window.DAY.sampleTicks();

    private final RollingCounts counts = new RollingCounts(0);

    private long messages(Window window, int beat) {
        return counts.sums(window, beat, 0).messages();
    }

    @Test
    void each_window_forgets_after_its_own_time() {
        counts.add(0, 5, 500, 2);
        assertThat(counts.sums(Window.MINUTE, 0, 0.5)).isEqualTo(new RollingCounts.Sums(1, 5, 500, 2, 10));
        assertThat(messages(Window.MINUTE, 5)).isEqualTo(5);
        assertThat(messages(Window.MINUTE, 6)).isZero();
        assertThat(messages(Window.HOUR, 359)).isEqualTo(5);
        assertThat(messages(Window.HOUR, 360)).isZero();
        assertThat(messages(Window.DAY, 24 * HOUR - 1)).isEqualTo(5);
        assertThat(messages(Window.DAY, 24 * HOUR)).isZero();
    }

    @Test
    void a_count_with_an_older_timestamp_is_added_to_the_current_sample() {
        var young = new RollingCounts(5);
        young.add(5, 1, 1, 0);
        assertThat(young.sums(Window.MINUTE, 6, 0).messages()).isEqualTo(1);
        young.add(5, 1, 1, 0);
        assertThat(young.sums(Window.MINUTE, 7, 0)).isEqualTo(new RollingCounts.Sums(2, 2, 2, 0, 20));
    }

    @Test
    void a_steady_flow_has_its_rate_in_every_window() {
        for (int beat = 0; beat < 30 * HOUR; beat++) counts.add(beat, 40, 4_000, 1);
        for (var window : Window.values()) {
            var sums = counts.sums(window, 30 * HOUR, 0);
            assertThat(sums.messages() / sums.seconds()).isEqualTo(4.0);
            assertThat(sums.bytes() / sums.messages()).isEqualTo(100);
            assertThat(sums.seconds()).isBetween(0.8 * 10 * window.ticks(), 10.0 * window.ticks());
        }
    }

    @Test
    void window_sums_match_a_reference_over_random_traffic() {
        var random = new Random(7);
        var last = new ArrayDeque<long[]>();
        int beat = 0;
        for (int i = 0; i < 20_000; i++) {
            beat += random.nextInt(100) == 0 ? random.nextInt(3 * HOUR) : random.nextInt(3);
            long bytes = random.nextLong(1L << random.nextInt(1, 45));
            counts.add(beat, 1 + random.nextInt(300), bytes, 0);
            last.add(new long[] {beat, bytes});
            for (var window : Window.values()) {
                int begin = (beat / window.sampleTicks() - window.keptSamples()) * window.sampleTicks();
                if (window == Window.DAY) while (last.getFirst()[0] < begin) last.removeFirst();
                if (i % 100 != 0) continue;
                long expected = last.stream()
                        .filter(one -> one[0] >= begin)
                        .mapToLong(one -> one[1])
                        .sum();
                assertThat(counts.sums(window, beat, 0).bytes()).isEqualTo(expected);
            }
        }
    }

    @Test
    void the_longest_idle_keys_are_evicted_first() {
        var recent = new RecentCounts<Integer>(100, new TrafficMemory(MemoryBudget.standard(), () -> 1), _ -> 0);
        for (int key = 0; key < 100; key++) recent.of(key, 0).add(0, 1, 1, 0);
        recent.of(0, 1).add(1, 1, 1, 0);
        recent.of(100, 1).add(1, 1, 1, 0);
        assertThat(recent.size()).isEqualTo(100);
        assertThat(recent.find(1, 1)).isNull();
        assertThat(recent.find(0, 1)).isNotNull();
        recent.of(2, 9_000).add(9_000, 1, 1, 0);
        recent.forgetIdle(9_000);
        assertThat(recent.size()).isEqualTo(1);
    }
}
