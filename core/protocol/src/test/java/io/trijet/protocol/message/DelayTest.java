// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.message;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DelayTest {
    private static Delay of(Map<String, String> properties) {
        return Delay.of(MessageProperties.of(properties), 1_000);
    }

    @ParameterizedTest
    @CsvSource({"TIMER_DELAY_SEC, 2, 3000", "TIMER_DELAY_MS, 2, 1002", "TIMER_DELIVER_MS, 1001, 1001"})
    void each_of_the_three_timer_properties_sets_the_delivery_time(String name, String value, long due) {
        assertThat(of(Map.of(name, value))).isEqualTo(new Delay.Until(due));
    }

    @Test
    void a_delay_level_overrides_timers_and_a_relative_delay_overrides_a_timestamp() {
        var all = Map.of("DELAY", "3", "TIMER_DELAY_SEC", "2", "TIMER_DELAY_MS", "5", "TIMER_DELIVER_MS", "9999");
        assertThat(of(all)).isEqualTo(new Delay.Level(3));
        assertThat(MessageProperties.of(all).edit().remove("DELAY").build())
                .satisfies(rest -> assertThat(Delay.of(rest, 1_000)).isEqualTo(new Delay.Until(3_000)));
        assertThat(of(Map.of("TIMER_DELAY_MS", "5", "TIMER_DELIVER_MS", "9999")))
                .isEqualTo(new Delay.Until(1_005));
    }

    @Test
    void a_message_with_no_delay_or_a_past_delivery_time_is_not_delayed() {
        assertThat(of(Map.of("KEYS", "k"))).isEqualTo(Delay.NONE);
        for (var name : new String[] {"DELAY", "TIMER_DELAY_SEC", "TIMER_DELAY_MS", "TIMER_DELIVER_MS"})
            for (var value : new String[] {"0", "-1"})
                assertThat(of(Map.of(name, value))).as(name + " = " + value).isEqualTo(Delay.NONE);
        assertThat(of(Map.of("TIMER_DELIVER_MS", "1000"))).isEqualTo(Delay.NONE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"DELAY", "TIMER_DELAY_SEC", "TIMER_DELAY_MS", "TIMER_DELIVER_MS"})
    void a_delay_that_is_not_a_number_or_overflows_is_illegal(String name) {
        assertThat(of(Map.of(name, "soon"))).isInstanceOf(Delay.Illegal.class);
        assertThat(of(Map.of(name, "99999999999999999999"))).isInstanceOf(Delay.Illegal.class);
        assertThat(of(Map.of("TIMER_DELAY_SEC", Long.toString(Long.MAX_VALUE)))).isInstanceOf(Delay.Illegal.class);
    }
}
