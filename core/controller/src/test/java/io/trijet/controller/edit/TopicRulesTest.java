// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.edit;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Limits;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.edit.ConfigPatch;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicRulesTest {
    @ParameterizedTest
    @CsvSource({
        "T,         1,   6, ''",
        "T,         100, 6, ''",
        "T,         101, 6, 1 to 100 queues",
        "T,         0,   6, 1 to 100 queues",
        "'',        4,   6, name is empty",
        "a topic,   4,   6, may contain only",
        "T,         4,   16, not a sum",
    })
    void a_topic_with_an_invalid_name_queue_count_or_permission_is_rejected(
            String name, int queues, int permission, String fault) {
        var found = TopicRules.validate(TopicConfig.of(name, queues, permission), false, 100, Limits.DEFAULT);

        if (fault.isEmpty()) assertThat(found).isEmpty();
        else
            assertThat(found).hasValueSatisfying(why -> assertThat(why.remark()).contains(fault));
    }

    @Test
    void the_brokers_own_topics_are_not_created() {
        assertThat(TopicRules.validate(TopicConfig.of("TBW102", 4, 6), true, 100, Limits.DEFAULT))
                .hasValueSatisfying(why -> assertThat(why.remark()).contains("TBW102"));
    }

    private static Optional<SortedMap<String, String>> changed(SortedMap<String, String> before, String change) {
        var topic = TopicConfig.of("T", 1, 6).withAttributes(before);
        return TopicRules.parseAttributeChanges(change)
                .map(read -> ConfigPatch.allOf(topic.withAttributes(read))
                        .applyTo(topic)
                        .attributes());
    }

    @Test
    void attributes_are_added_changed_and_removed() {
        var before = new TreeMap<>(Map.of("a", "1", "b", "2"));

        assertThat(changed(before, "+a=9, -b,+c=x=y"))
                .hasValueSatisfying(after -> assertThat(after).isEqualTo(Map.of("a", "9", "c", "x=y")));
        assertThat(changed(before, ""))
                .hasValueSatisfying(after -> assertThat(after).isEqualTo(before));
    }

    @ParameterizedTest
    @CsvSource({"a=1", "+a", "+=1", "-", "-a=1", "~"})
    void malformed_attribute_changes_are_rejected(String change) {
        assertThat(TopicRules.parseAttributeChanges(change)).isEmpty();
    }
}
