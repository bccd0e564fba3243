// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SampledTotalTest {
    private final SampledTotal total = new SampledTotal();

    @Test
    void the_rates_are_zero_before_the_first_sample() {
        assertThat(total.perSecond()).isEqualTo("0.0 0.0 0.0");
    }

    @Test
    void early_rates_average_only_the_elapsed_seconds() {
        for (int second = 0; second < 5; second++) {
            total.add(10);
            total.sample();
        }
        assertThat(total.perSecond()).isEqualTo("10.0 10.0 10.0");
        assertThat(total.total()).isEqualTo(50);
    }

    @Test
    void each_rate_covers_its_own_window_also_after_the_ring_has_wrapped() {
        for (int second = 0; second < 2_000; second++) {
            total.add(second < 1_400 ? 0 : second < 1_940 ? 1 : second < 1_990 ? 4 : 16);
            total.sample();
        }
        assertThat(total.perSecond()).isEqualTo("16.0 6.0 1.5");
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void rates_are_the_averages_of_the_last_seconds(int seed) {
        var random = new Random(seed);
        var sampled = new SampledTotal();
        var bySecond = new ArrayList<Long>();
        while (bySecond.size() < 1_500) {
            bySecond.add(random.nextLong(1_000_000));
            sampled.add(bySecond.getLast());
            sampled.sample();
            if (random.nextInt(30) > 0) continue;
            var expected = IntStream.of(10, 60, 600)
                    .mapToDouble(seconds -> bySecond.reversed().stream()
                            .limit(seconds)
                            .mapToLong(Long::longValue)
                            .average()
                            .orElseThrow())
                    .mapToObj(rate -> String.format(Locale.ROOT, "%.1f", rate))
                    .collect(Collectors.joining(" "));
            assertThat(sampled.perSecond()).isEqualTo(expected);
        }
    }
}
