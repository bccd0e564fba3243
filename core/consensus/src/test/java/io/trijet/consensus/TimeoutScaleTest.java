// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TimeoutScaleTest {
    private static final long MILLIS = 1_000_000;
    private static final long CALM = TimeoutScale.STABLE_NANOS;

    /// The timeout stays below 10 s, and one that is configured to be longer stays as it is.
    @ParameterizedTest
    @CsvSource({"1200, 8", "1250, 8", "1251, 4", "5000, 2", "5001, 1", "60000, 1"})
    void each_false_suspicion_doubles_the_timeout_up_to_ten_seconds(long configuredMillis, int greatest) {
        var scale = new TimeoutScale(configuredMillis * MILLIS);
        for (int factor = 1; factor < greatest; factor *= 2) {
            assertThat(scale.factor()).isEqualTo(factor);
            scale.increase(0);
        }
        scale.increase(0);
        assertThat(scale.factor()).isEqualTo(greatest);
    }

    @Test
    void the_timeout_is_halved_after_each_period_without_a_near_timeout() {
        var scale = new TimeoutScale(1_000 * MILLIS);
        scale.increase(0);
        scale.increase(0);
        scale.silenceEnded(999 * MILLIS, 1_000 * MILLIS, CALM - 1);
        assertThat(scale.factor()).isEqualTo(4);
        scale.silenceEnded(999 * MILLIS, 1_000 * MILLIS, CALM);
        assertThat(scale.factor()).isEqualTo(2);
        scale.silenceEnded(500 * MILLIS, 1_000 * MILLIS, 2 * CALM);
        scale.silenceEnded(499 * MILLIS, 1_000 * MILLIS, 3 * CALM - 1);
        assertThat(scale.factor()).isEqualTo(2);
        scale.silenceEnded(499 * MILLIS, 1_000 * MILLIS, 3 * CALM);
        assertThat(scale.factor()).isEqualTo(1);
    }

    /// In milliseconds, with a timeout of a second.
    @ParameterizedTest
    @CsvSource({"500, 1", "501, 2", "1000, 2", "1001, 4", "4001, 8", "9999, 8", "10000, 1"})
    void the_timeout_is_at_least_twice_any_observed_silence(long silentMillis, int factor) {
        var scale = new TimeoutScale(1_000 * MILLIS);
        scale.silenceEnded(silentMillis * MILLIS, 1_000 * MILLIS, 0);
        assertThat(scale.factor()).isEqualTo(factor);
    }

    @Test
    void an_increase_of_the_timeout_can_be_reverted() {
        var scale = new TimeoutScale(1_000 * MILLIS);
        scale.increase(0);
        scale.revertIncrease();
        scale.revertIncrease();
        assertThat(scale.factor()).isEqualTo(1);
    }
}
