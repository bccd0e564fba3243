// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.message;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.trijet.cluster.config.DelayLimits;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.Status;
import io.trijet.grpc.wire.SystemProperties;
import io.trijet.protocol.Limits;
import io.trijet.session.call.Times;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class MessageRulesTest {
    private static final long NOW = 1_797_867_822_603L;
    private static final DelayLimits DELAYS = DelayLimits.defaults();
    private static final MessageRules RULES = new MessageRules(Limits.DEFAULT, () -> DELAYS);

    private static Code codeOf(Message message) {
        return RULES.fault(message)
                .or(() -> RULES.fault(Messages.properties(message), NOW))
                .map(Status::getCode)
                .orElse(Code.OK);
    }

    private static Code codeOf(Consumer<SystemProperties.Builder> more) {
        return codeOf(MessagesTest.sent(more));
    }

    private static Code codeOfProperty(String name, String value) {
        return codeOf(MessagesTest.sent(_ -> {}).toBuilder()
                .putUserProperties(name, value)
                .build());
    }

    private static Code codeOfBody(int bytes) {
        return codeOf(MessagesTest.sent(_ -> {}).toBuilder()
                .setBody(ByteString.copyFrom(new byte[bytes]))
                .build());
    }

    @Test
    void a_body_may_have_one_byte_up_to_the_limit() {
        assertThat(codeOfBody(0)).isEqualTo(Code.MESSAGE_BODY_EMPTY);
        assertThat(codeOfBody(1)).isEqualTo(Code.OK);
        assertThat(codeOfBody(Limits.DEFAULT.bodyBytes())).isEqualTo(Code.OK);
        assertThat(codeOfBody(Limits.DEFAULT.bodyBytes() + 1)).isEqualTo(Code.MESSAGE_BODY_TOO_LARGE);
    }

    @Test
    void an_illegal_id_tag_key_or_message_group_is_rejected_with_rocketmqs_code() {
        assertThat(codeOf(SystemProperties.Builder::clearMessageId)).isEqualTo(Code.ILLEGAL_MESSAGE_ID);
        assertThat(codeOf(system -> system.setTag("a|b"))).isEqualTo(Code.ILLEGAL_MESSAGE_TAG);
        assertThat(codeOf(system -> system.setTag("a\tb"))).isEqualTo(Code.ILLEGAL_MESSAGE_TAG);
        assertThat(codeOf(system -> system.addKeys(" "))).isEqualTo(Code.ILLEGAL_MESSAGE_KEY);
        assertThat(codeOf(system -> system.setMessageGroup("g".repeat(63)))).isEqualTo(Code.OK);
        assertThat(codeOf(system -> system.setMessageGroup("g".repeat(64)))).isEqualTo(Code.ILLEGAL_MESSAGE_GROUP);
    }

    @Test
    void a_message_may_be_delayed_up_to_the_limit() {
        long latest = NOW + DELAYS.maxDelay().toMillis();
        assertThat(codeOf(system -> system.setDeliveryTimestamp(Times.point(latest))))
                .isEqualTo(Code.OK);
        assertThat(codeOf(system -> system.setDeliveryTimestamp(Times.point(latest + 1))))
                .isEqualTo(Code.ILLEGAL_DELIVERY_TIME);
    }

    @Test
    void properties_are_limited_in_number_and_size() {
        var many = MessagesTest.sent(_ -> {}).toBuilder();
        for (int i = 1; i < 128; i++) many.putUserProperties("p" + i, "");
        assertThat(codeOf(many.build())).isEqualTo(Code.OK);
        assertThat(codeOf(many.putUserProperties("one more", "").build())).isEqualTo(Code.MESSAGE_PROPERTIES_TOO_LARGE);

        int others = Messages.properties(MessagesTest.sent(_ -> {})).encodedBytes();
        int max = Limits.DEFAULT.propertiesBytes() - others - "p\1\2".length();
        assertThat(codeOfProperty("p", "x".repeat(max))).isEqualTo(Code.OK);
        assertThat(codeOfProperty("p", "x".repeat(max + 1))).isEqualTo(Code.MESSAGE_PROPERTIES_TOO_LARGE);
    }

    @Test
    void reserved_property_names_and_separator_characters_are_rejected() {
        assertThat(codeOfProperty("KEYS", "k")).isEqualTo(Code.ILLEGAL_MESSAGE_PROPERTY_KEY);
        assertThat(codeOfProperty("", "v")).isEqualTo(Code.ILLEGAL_MESSAGE_PROPERTY_KEY);
        assertThat(codeOfProperty("a\1b", "v")).isEqualTo(Code.ILLEGAL_MESSAGE_PROPERTY_KEY);
        assertThat(codeOfProperty("a", "v\2KEYS\1k")).isEqualTo(Code.ILLEGAL_MESSAGE_PROPERTY_KEY);
        assertThat(codeOfProperty("a", "two\nlines")).isEqualTo(Code.OK);
        assertThat(codeOf(system -> system.addKeys("k\2TAGS\1t"))).isEqualTo(Code.ILLEGAL_MESSAGE_KEY);
        assertThat(codeOf(system -> system.setMessageGroup("g\2"))).isEqualTo(Code.ILLEGAL_MESSAGE_GROUP);
    }

    @Test
    void a_topic_with_an_illegal_name_is_rejected() {
        var message = MessagesTest.sent(_ -> {}).toBuilder();
        message.getTopicBuilder().setName("two words");

        assertThat(codeOf(message.build())).isEqualTo(Code.ILLEGAL_TOPIC);
    }
}
