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

final class ReservedSizeTest {
    @ParameterizedTest
    @CsvSource({
        "64KiB, 64KiB",
        "500MiB, 500MiB",
        "1024MiB, 1GiB",
        "1536GiB, 1536GiB",
        "4096TiB, 4096TiB",
        "10GB, 9537MiB",
        "10Gi, 10GiB",
        "10 GiB, 10GiB",
        "1.5GiB, 1536MiB",
        "1000000MiB, 977GiB",
        "default, -1"
    })
    void a_size_becomes_the_attribute(String size, String value) {
        assertThat(TopicSettings.RETENTION_SIZE
                        .patch(ConfigPatch.NONE, size)
                        .attributes()
                        .set())
                .isEqualTo(Map.of("reserve.size", value));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0GiB", "100", "10Gb", "-1", "1000000TiB"})
    void other_sizes_are_rejected(String size) {
        assertThatThrownBy(() -> TopicSettings.RETENTION_SIZE.patch(ConfigPatch.NONE, size))
                .hasMessageContaining("'" + size + "'");
    }

    @Test
    void a_topic_without_a_size_of_its_own_shows_none() {
        var topic = TopicConfig.of("T", 8, 6);
        assertThat(TopicSettings.RETENTION_SIZE.textIn(topic)).isEmpty();
        assertThat(TopicSettings.RETENTION_SIZE.textIn(
                        topic.withAttributes(new TreeMap<>(Map.of("reserve.size", "-1")))))
                .isEmpty();
        assertThat(TopicSettings.RETENTION_SIZE.textIn(
                        topic.withAttributes(new TreeMap<>(Map.of("reserve.size", "2048MiB")))))
                .isEqualTo("2GiB");
    }
}
