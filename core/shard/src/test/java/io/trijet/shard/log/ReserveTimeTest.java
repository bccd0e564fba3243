// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.setting.TopicSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// How a stored `reserve.time` is read. Version 0.1.0 stored any text there.
final class ReserveTimeTest {
    private static long millisOf(String stored) {
        var attributes = new TreeMap<>(Map.of(TopicSettings.RETENTION.storedName(), stored));
        return RetentionTimes.ownMillis(TopicConfig.of("T", 1, 6).withAttributes(attributes));
    }

    @Test
    void a_number_counts_hours() {
        assertThat(millisOf("72")).isEqualTo(Duration.ofDays(3).toMillis());
    }

    @Test
    void a_value_that_is_not_a_positive_number_of_hours_sets_no_retention() {
        for (var stored : List.of("soon", "", "3d", "1.5", "0", "-1", Long.toString(Long.MIN_VALUE)))
            assertThat(millisOf(stored)).as(stored).isZero();
    }

    @Test
    void more_hours_than_can_be_counted_keep_messages_for_ever() {
        assertThat(millisOf(Long.toString(Long.MAX_VALUE))).isEqualTo(Long.MAX_VALUE);
    }
}
