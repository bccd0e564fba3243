// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.name.Names;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.topic.TopicValidator;
import org.junit.jupiter.api.Test;

final class NamesTest {
    private static final Limits LIMITS = Limits.DEFAULT;

    @Test
    void topic_characters_are_validated_as_in_rocketmq() {
        for (char c = 0; c < 256; c++) {
            var topic = "a" + c;
            assertThat(NameRules.validateTopic(topic, LIMITS).isEmpty())
                    .as("character %d", (int) c)
                    .isEqualTo(TopicValidator.validateTopic(topic).isValid());
        }
        assertThat(NameRules.validateTopic("\u4e2d", LIMITS)).isPresent();
    }

    @Test
    void topic_and_group_names_are_limited_in_length() {
        assertThat(NameRules.validateTopic("t".repeat(127), LIMITS)).isEmpty();
        assertThat(NameRules.validateTopic("t".repeat(128), LIMITS))
                .get()
                .asString()
                .contains("128")
                .contains("127");
        assertThat(NameRules.validateTopic("%RETRY%" + "g".repeat(248), LIMITS)).isEmpty();
        assertThat(NameRules.validateTopic("%RETRY%" + "g".repeat(249), LIMITS)).isPresent();
        assertThat(NameRules.validateGroup("g".repeat(120), LIMITS)).isEmpty();
        assertThat(NameRules.validateGroup("g".repeat(121), LIMITS)).isPresent();
        assertThat(NameRules.validateGroup("", LIMITS)).isPresent();
        assertThat(NameRules.validateTopic("", LIMITS)).isPresent();
    }

    @Test
    void derived_topics_name_their_group() {
        assertThat(Names.retryTopic("g")).isEqualTo(MixAll.getRetryTopic("g"));
        assertThat(Names.deadLetterTopic("g")).isEqualTo(MixAll.getDLQTopic("g"));
        assertThat(Names.groupOf("%RETRY%g")).contains("g");
        assertThat(Names.groupOf("%DLQ%g")).contains("g");
        assertThat(Names.groupOf("T")).isEmpty();
    }

    @Test
    void system_topics_are_known_and_some_are_not_for_producers() {
        for (var topic : TopicValidator.getNotAllowedSendTopicSet()) {
            assertThat(Names.isForbiddenForProducers(topic)).as(topic).isTrue();
        }
        for (var topic : TopicValidator.getSystemTopicSet()) {
            assertThat(Names.isSystemTopic(topic)).as(topic).isTrue();
        }
        assertThat(Names.isForbiddenForProducers("T")).isFalse();
        assertThat(Names.isSystemTopic("TBW102")).isTrue();
        assertThat(Names.isSystemTopic("rmq_sys_anything")).isTrue();
        assertThat(Names.isSystemTopic("T")).isFalse();
    }
}
