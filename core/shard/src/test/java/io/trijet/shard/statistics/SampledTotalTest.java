// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class SampledTotalTest {
    private final SampledTotal total = new SampledTotal();

    @Test
    void nothing_yet_is_no_rate() {
        assertThat(total.perSecond()).isEqualTo("0.0 0.0 0.0");
    }

    @Test
    void rates_are_those_of_the_time_there_was() {
        for (int second = 0; second < 5; second++) {
            total.add(10);
            total.sample();
        }
        assertThat(total.perSecond()).isEqualTo("10.0 10.0 10.0");
        assertThat(total.total()).isEqualTo(50);
    }

    @Test
    void each_rate_looks_back_its_own_time_also_after_the_ring_went_round() {
        for (int second = 0; second < 2_000; second++) {
            total.add(second < 1_400 ? 0 : second < 1_940 ? 1 : second < 1_990 ? 4 : 16);
            total.sample();
        }
        assertThat(total.perSecond()).isEqualTo("16.0 6.0 1.5");
    }
}
