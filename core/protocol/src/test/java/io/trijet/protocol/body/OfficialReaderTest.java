// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonValue;
import io.trijet.protocol.name.Language;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.rocketmq.common.message.MessageRequestMode;
import org.apache.rocketmq.remoting.protocol.LanguageCode;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;
import org.apache.rocketmq.remoting.protocol.body.SetMessageRequestModeRequestBody;
import org.apache.rocketmq.remoting.protocol.heartbeat.ConsumerData;
import org.apache.rocketmq.remoting.protocol.heartbeat.SubscriptionData;
import org.apache.rocketmq.remoting.protocol.subscription.SubscriptionGroupConfig;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Bodies as clients in other languages write them: what RocketMQ's reader takes we take, with the same result.
final class OfficialReaderTest {
    private static final List<String> PLAIN = List.of(
            "null", "true", "false", "0", "1", "2", "7", "-2", "1.0", "1.5", "99999999999", "99999999999999999999");
    private static final List<String> QUOTED = List.of(
            "", "0", "1", "2", "-2", "+5", "1.5", "99999999999", "null", "true", "TRUE", "False", "Y", "n", "yes", "x");
    private static final List<String> NAMES = List.of(
            "CONSUME_PASSIVELY",
            "consume_actively",
            "ConsumePop",
            "clustering",
            "BROADCASTING",
            "UNKNOWN",
            "pull",
            "Pop");
    private static final List<String> NESTED =
            List.of("[]", "[1,]", "['a',\"\\x62\\'\"]", "[\"5\",null]", "[1.5,true]");

    private static final List<String> VALUES = Stream.of(
                    PLAIN.stream(),
                    QUOTED.stream().map(text -> '"' + text + '"'),
                    NAMES.stream().map(text -> "'" + text + "'"))
            .flatMap(values -> values)
            .toList();

    /// A member of a body, and how both readers read the body that has it.
    record Member(String name, Function<String, @Nullable Object> official, Function<JsonValue, Object> ours) {
        String body(String value) {
            return "{\"groupName\":\"g\",\"topic\":\"T\",\"consumerGroup\":\"g\",\"" + name + "\":" + value + "}\n";
        }

        /// Empty if RocketMQ refuses the value; an empty value for its null, which stands for the default.
        Optional<Optional<Object>> expected(String value) {
            try {
                return Optional.of(Optional.ofNullable(official.apply(body(value))));
            } catch (RuntimeException _) {
                return Optional.empty();
            }
        }

        void compare(String value) {
            var expected = expected(value);
            if (expected.isEmpty()) return;
            var read = ours.apply(Json.read(body(value)));
            expected.get()
                    .ifPresent(official ->
                            assertThat(read).as("%s: %s", name, value).isEqualTo(official));
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private static <T> Member member(
            String name, Class<T> type, Function<T, @Nullable Object> official, Function<JsonValue, Object> ours) {
        return new Member(name, body -> official.apply(RemotingSerializable.decode(body.getBytes(UTF_8), type)), ours);
    }

    static List<Member> numbersAndFlags() {
        var group = SubscriptionGroupConfig.class;
        return List.of(
                member(
                        "retryMaxTimes",
                        group,
                        SubscriptionGroupConfig::getRetryMaxTimes,
                        body -> GroupConfig.fromJson(body).maxRetries()),
                member(
                        "brokerId",
                        group,
                        SubscriptionGroupConfig::getBrokerId,
                        body -> GroupConfig.fromJson(body).brokerId()),
                member(
                        "consumeEnable",
                        group,
                        SubscriptionGroupConfig::isConsumeEnable,
                        body -> GroupConfig.fromJson(body).consumeEnabled()));
    }

    static List<Member> constants() {
        var consumer = ConsumerData.class;
        return List.of(
                member(
                        "consumeType",
                        consumer,
                        data -> name(data.getConsumeType()),
                        body -> ConsumerRegistration.fromJson(body).type().name()),
                member(
                        "messageModel",
                        consumer,
                        data -> name(data.getMessageModel()),
                        body -> ConsumerRegistration.fromJson(body).model().name()),
                member(
                        "consumeFromWhere",
                        consumer,
                        data -> name(data.getConsumeFromWhere()),
                        body -> ConsumerRegistration.fromJson(body).from().name()),
                member(
                        "mode",
                        SetMessageRequestModeRequestBody.class,
                        data -> name(data.getMode()),
                        body -> RequestModeSetting.fromJson(body).mode().name()));
    }

    static List<Member> textsAndSets() {
        var subscription = SubscriptionData.class;
        return List.of(
                member(
                        "subString",
                        subscription,
                        SubscriptionData::getSubString,
                        body -> Subscription.fromJson(body).expression()),
                member(
                        "tagsSet",
                        subscription,
                        data -> sorted(data.getTagsSet()),
                        body -> sorted(Subscription.fromJson(body).tags())),
                member(
                        "codeSet",
                        subscription,
                        data -> sorted(data.getCodeSet()),
                        body -> sorted(Subscription.fromJson(body).tagHashes())));
    }

    private static @Nullable String name(@Nullable Enum<?> constant) {
        return constant == null ? null : constant.name();
    }

    /// Without nulls, which RocketMQ keeps.
    private static @Nullable Object sorted(@Nullable Collection<?> values) {
        if (values == null) return null;
        var texts = new TreeSet<String>();
        for (var value : values) if (value != null) texts.add(value.toString());
        return texts;
    }

    @ParameterizedTest
    @MethodSource({"numbersAndFlags", "constants"})
    void single_values_are_read_as_by_rocketmq(Member member) {
        VALUES.forEach(member::compare);
    }

    @ParameterizedTest
    @MethodSource("textsAndSets")
    void texts_and_sets_are_read_as_by_rocketmq(Member member) {
        PLAIN.forEach(member::compare);
        NESTED.forEach(member::compare);
    }

    /// Numbers in bodies are places.
    @Test
    void enum_constants_have_the_same_ordinals_as_in_rocketmq() {
        assertSameNames(ConsumeType.values(), org.apache.rocketmq.remoting.protocol.heartbeat.ConsumeType.values());
        assertSameNames(MessageModel.values(), org.apache.rocketmq.remoting.protocol.heartbeat.MessageModel.values());
        assertSameNames(ConsumeFrom.values(), org.apache.rocketmq.common.consumer.ConsumeFromWhere.values());
        assertSameNames(Assignment.RequestMode.values(), MessageRequestMode.values());
        assertSameNames(Language.values(), LanguageCode.values());
    }

    private static void assertSameNames(Enum<?>[] ours, Enum<?>[] official) {
        assertThat(Arrays.stream(ours).map(Enum::name))
                .containsExactlyElementsOf(
                        Arrays.stream(official).map(Enum::name).toList());
    }

    /// As rocketmq-client-cpp 2.2.0 writes it, and the clients for Python and Node.js that wrap it.
    @Test
    void the_heartbeat_of_a_cpp_consumer_is_read() {
        var subscription = "{'codeSet':[],'subString':'*','subVersion':1700000000000,'tagsSet':[],'topic':'T'}";
        var consumer = "{'consumeFromWhere':0,'consumeType':1,'groupName':'g','messageModel':1,"
                + "'subscriptionDataSet':[" + subscription + "]}";
        var body = "{'clientID':'10.0.0.5@4711@DEFAULT','consumerDataSet':[" + consumer + "]}\n";
        var heartbeat = Heartbeat.fromJson(Json.read(body.replace('\'', '"')));
        assertThat(heartbeat.consumers())
                .containsExactly(new ConsumerRegistration(
                        "g",
                        ConsumeType.CONSUME_PASSIVELY,
                        MessageModel.CLUSTERING,
                        ConsumeFrom.CONSUME_FROM_LAST_OFFSET,
                        List.of(Subscription.ofTags("T", "*", 1_700_000_000_000L))));
    }
}
