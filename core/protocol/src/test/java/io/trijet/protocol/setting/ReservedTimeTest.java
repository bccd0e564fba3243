// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.setting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.edit.ConfigPatch;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ReservedTimeTest {
    @ParameterizedTest
    @CsvSource({"1h, 1", "30d, 720", "1.5d, 36", "120 m, 2", "default, -1"})
    void a_time_becomes_the_attribute_in_hours(String time, String value) {
        assertThat(TopicSettings.RETENTION
                        .patch(ConfigPatch.NONE, time)
                        .attributes()
                        .set())
                .isEqualTo(Map.of("reserve.time", value));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0h", "90m", "30", "-1", "d"})
    void other_times_are_rejected(String time) {
        assertThatThrownBy(() -> TopicSettings.RETENTION.patch(ConfigPatch.NONE, time))
                .hasMessageContaining("'" + time + "'");
    }

    @Test
    void a_topic_without_a_time_of_its_own_shows_none() {
        var topic = TopicConfig.of("T", 8, 6);
        assertThat(TopicSettings.RETENTION.textIn(topic)).isEmpty();
        assertThat(TopicSettings.RETENTION.textIn(topic.withAttributes(new TreeMap<>(Map.of("reserve.time", "-1")))))
                .isEmpty();
        assertThat(TopicSettings.RETENTION.textIn(topic.withAttributes(new TreeMap<>(Map.of("reserve.time", "36")))))
                .isEqualTo("36h");
    }
}
