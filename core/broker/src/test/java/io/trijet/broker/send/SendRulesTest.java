// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.send;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.send.SendRules.Decision;
import io.trijet.cluster.config.DelayLevels;
import io.trijet.cluster.config.DelayLimits;
import io.trijet.cluster.config.Limit;
import io.trijet.protocol.Limits;
import io.trijet.protocol.Permission;
import io.trijet.protocol.Request;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.name.Names;
import io.trijet.shard.timer.Schedule;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SendRulesTest {
    private static final Limits LIMITS = new Limits(1 << 20, 64 << 10, 128, 1000, 500, 127, 255, 120, 100);
    private static final TopicConfig TEMPLATE = TopicConfig.of("TBW102", 8, 7);

    private String producerGroup = "pg";
    private String topicName = "T";
    private int queueId;
    private int sysFlag;
    private int bodyBytes = 10;
    private boolean isBatch;
    private int reconsumeTimes;
    private OptionalInt maxReconsumeTimes = OptionalInt.empty();
    private boolean isConsumedInOrder;
    private MessageProperties properties = MessageProperties.NONE;
    private @Nullable String rejection;
    private @Nullable TopicConfig topic = TopicConfig.of("T", 4, 6);
    private @Nullable TopicConfig template = TEMPLATE;
    private @Nullable GroupConfig group;
    private @Nullable TopicConfig deadLetters;
    private boolean mayCreate = true;
    private boolean hasRoom = true;
    private DelayLimits delays = DelayLimits.defaults();
    private long delayedCount;
    private @Nullable String tooNew;

    @Test
    void an_ordinary_send_goes_to_the_requested_queue() {
        queueId = 3;
        assertThat(decide()).isEqualTo(new Decision.Accept(TopicConfig.of("T", 4, 6), false, 3));
    }

    @Test
    void a_node_that_cannot_write_rejects_a_send_before_any_other_check() {
        rejection = "node n1 does not lead";
        topicName = "not a name";
        assertRejected(ResponseCode.SERVICE_NOT_AVAILABLE, "node n1 does not lead");
    }

    @Test
    void a_bad_name_is_rejected_before_the_topic_is_looked_for() {
        topicName = "not a name";
        topic = null;
        assertRejected(ResponseCode.INVALID_PARAMETER, "may contain only");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SCHEDULE_TOPIC_XXXX", "RMQ_SYS_TRANS_HALF_TOPIC", "SELF_TEST_TOPIC", "OFFSET_MOVED_EVENT"})
    void the_brokers_own_topics_are_not_for_producers(String name) {
        topicName = name;
        assertRejected(ResponseCode.NO_PERMISSION, name);
    }

    @ParameterizedTest
    @CsvSource({"4, 4", "8, 8", "9, 8", "1, 1", "0, 1", "-5, 1"})
    void an_unknown_topic_is_created_from_the_template_topic(int asked, int queues) {
        topic = null;
        assertThat(SendRules.decide(send(asked), facts()))
                .isEqualTo(new Decision.Accept(TopicConfig.of("T", queues, 6), true, 0));
    }

    @Test
    void an_unknown_topic_is_rejected_without_a_template_that_may_be_inherited() {
        topic = null;
        template = null;
        assertRejected(ResponseCode.TOPIC_NOT_EXIST, "T does not exist");
        template = TopicConfig.of("U", 4, 6);
        assertRejected(ResponseCode.TOPIC_NOT_EXIST, "T does not exist");
        template = TEMPLATE;
        mayCreate = false;
        assertRejected(ResponseCode.TOPIC_NOT_EXIST, "T does not exist");
    }

    @Test
    void no_topic_is_made_past_the_limit() {
        topic = null;
        hasRoom = false;
        assertRejected(ResponseCode.SYSTEM_ERROR, "max-topics");
    }

    @Test
    void a_read_only_topic_rejects_sends() {
        topic = TopicConfig.of("T", 4, 4);
        assertRejected(ResponseCode.NO_PERMISSION, "permission 4");
    }

    @ParameterizedTest
    @CsvSource({"3, true", "4, false", "1000, false"})
    void a_queue_must_exist(int id, boolean exists) {
        queueId = id;
        if (exists) assertThat(decide()).isInstanceOf(Decision.Accept.class);
        else assertRejected(ResponseCode.INVALID_PARAMETER, "it has 4");
    }

    @Test
    void a_negative_queue_lets_the_broker_choose() {
        queueId = -1;
        assertThat(decide()).isEqualTo(new Decision.Accept(TopicConfig.of("T", 4, 6), false, -1));
    }

    @Test
    void the_body_is_bounded() {
        bodyBytes = 1000;
        assertThat(decide()).isInstanceOf(Decision.Accept.class);
        bodyBytes = 1001;
        assertRejected(ResponseCode.MESSAGE_ILLEGAL, "1001 bytes");
        assertThat(decide().toString()).doesNotContain("compression");
        sysFlag = 1;
        assertRejected(ResponseCode.MESSAGE_ILLEGAL, "after compression by the client");
    }

    @Test
    void the_properties_are_bounded() {
        properties = MessageProperties.of(Map.of("k", "v".repeat(497)));
        assertThat(decide()).isInstanceOf(Decision.Accept.class);
        properties = MessageProperties.of(Map.of("k", "v".repeat(498)));
        assertRejected(ResponseCode.MESSAGE_ILLEGAL, "501 bytes");
    }

    @ParameterizedTest
    @CsvSource({
        "DELAY, 3, 3, 11000",
        "DELAY, 18, 18, 7201000",
        "DELAY, 99, 18, 7201000",
        "TIMER_DELAY_SEC, 2, 0, 3000",
        "TIMER_DELAY_MS, 2, 0, 1002",
        "TIMER_DELIVER_MS, 2000, 0, 2000"
    })
    void a_delayed_message_gets_its_schedule_and_a_delayed_batch_is_rejected(
            String name, String value, int level, long due) {
        properties = MessageProperties.of(Map.of(name, value));
        assertThat(decide())
                .isEqualTo(new Decision.Accept(
                        TopicConfig.of("T", 4, 6), false, 0, Optional.of(new Schedule(level, due))));
        isBatch = true;
        assertRejected(ResponseCode.MESSAGE_ILLEGAL, "a batch cannot be delayed");
    }

    @Test
    void a_delay_is_bounded() {
        properties = MessageProperties.of(Map.of("TIMER_DELAY_SEC", "259200"));
        assertThat(decide()).isInstanceOf(Decision.Accept.class);
        properties = MessageProperties.of(Map.of("TIMER_DELAY_MS", "259200001"));
        assertRejected(ResponseCode.MESSAGE_ILLEGAL, "max-delay = 259200s");
        properties = MessageProperties.of(Map.of("TIMER_DELAY_MS", "soon"));
        assertRejected(ResponseCode.MESSAGE_ILLEGAL, "soon");
    }

    @Test
    void max_delayed_messages_limits_delayed_sends_but_not_retries() {
        properties = MessageProperties.of(Map.of("DELAY", "1"));
        delayedCount = 9_999_999;
        assertThat(decide()).isInstanceOf(Decision.Accept.class);
        delayedCount = 10_000_000;
        assertRejected(ResponseCode.SYSTEM_ERROR, "max-delayed-messages = 10000000");
        topicName = "%RETRY%g";
        group = GroupConfig.named("g");
        assertThat(decide()).as("a consumer sends it back").isInstanceOf(Decision.Accept.class);
    }

    @ParameterizedTest
    @CsvSource({"INNER_MULTI_DISPATCH, %LMQ%x, light queues", "__LITE_TOPIC, l, lite topics"})
    void a_property_without_effect_is_rejected_by_name_except_in_a_retry(String name, String value, String why) {
        properties = MessageProperties.of(Map.of(name, value));
        assertRejected(ResponseCode.MESSAGE_ILLEGAL, why + " ");
        topicName = "%RETRY%g";
        group = GroupConfig.named("g");
        assertThat(decide()).as("a consumer sends it back").isInstanceOf(Decision.Accept.class);
    }

    @Test
    void a_priority_chooses_the_queue_unless_it_is_no_number_from_0_or_the_message_has_a_group() {
        var chosen = (Decision.Accept) decide();
        int last = chosen.topic().writeQueues() - 1;
        Map.of("1", 1, "9999999999", last, "-1", chosen.queueId(), "high", chosen.queueId())
                .forEach((priority, queueId) -> {
                    properties = MessageProperties.of(Map.of("_SYS_MSG_PRIORITY_", priority));
                    assertThat(((Decision.Accept) decide()).queueId())
                            .as(priority)
                            .isEqualTo(queueId);
                });
        properties = MessageProperties.of(Map.of("_SYS_MSG_PRIORITY_", "9", "__SHARDINGKEY", "a"));
        assertThat(decide()).isEqualTo(chosen);
    }

    @Test
    void a_batched_message_with_a_priority_is_accepted_only_in_the_queue_of_that_priority() {
        var topic = TopicConfig.of("T", 4, Permission.READ_WRITE);
        var part = MessageProperties.of(Map.of("_SYS_MSG_PRIORITY_", "2"));

        assertThat(SendRules.illegalPart(part, new Decision.Accept(topic, false, 2), Limits.DEFAULT, 0))
                .isNull();
        assertThat(SendRules.illegalPart(part, new Decision.Accept(topic, false, 1), Limits.DEFAULT, 0))
                .isNotNull()
                .extracting(rejection -> rejection.reason())
                .isEqualTo(RejectedSends.Reason.PRIORITY);
    }

    @Test
    void a_transactional_message_is_accepted_unless_it_is_delayed() {
        properties = MessageProperties.of(Map.of("TRAN_MSG", "true"));
        assertThat(decide()).isInstanceOf(Decision.Accept.class);
        properties = MessageProperties.of(Map.of("TRAN_MSG", "true", "DELAY", "3"));
        assertRejected(ResponseCode.MESSAGE_ILLEGAL, "both transactional and delayed");
    }

    /// As in RocketMQ's broker: only its proxy goes by the attribute.
    @Test
    void a_topic_accepts_all_message_types_regardless_of_its_declared_type() {
        topic = new TopicConfig("T", 4, 4, 6, 0, false, new TreeMap<>(Map.of("message.type", "NORMAL")));
        for (var kind : new String[] {"TRAN_MSG", "DELAY", "__SHARDINGKEY"}) {
            properties = MessageProperties.of(Map.of(kind, kind.equals("DELAY") ? "1" : "true"));
            assertThat(decide()).as(kind).isInstanceOf(Decision.Accept.class);
        }
    }

    @Test
    void a_retry_may_exceed_the_limit_on_properties() {
        topicName = "%RETRY%g";
        topic = TopicConfig.of("%RETRY%g", 1, 6);
        group = GroupConfig.named("g");
        properties = MessageProperties.of(Map.of("k", "x".repeat(LIMITS.propertiesBytes())));
        assertThat(decide()).isInstanceOf(Decision.Accept.class);
    }

    @Test
    void a_send_to_the_retry_topic_is_scheduled_with_its_delay() {
        topicName = "%RETRY%g";
        topic = null;
        group = GroupConfig.named("g");
        properties = MessageProperties.of(Map.of("DELAY", "3"));
        assertThat(decide())
                .isEqualTo(new Decision.Accept(
                        TopicConfig.of("%RETRY%g", 1, 6), true, 0, Optional.of(new Schedule(3, 11_000))));
        delays = new DelayLimits(DelayLevels.DEFAULT, Duration.ofDays(3), Optional.of(Duration.ofSeconds(30)), true);
        assertThat(decide())
                .isEqualTo(new Decision.Accept(
                        TopicConfig.of("%RETRY%g", 1, 6), true, 0, Optional.of(new Schedule(3, 31_000))));
    }

    @Test
    void a_retry_from_an_ordered_consumer_goes_to_the_dead_letter_topic() {
        topicName = "%RETRY%g";
        topic = TopicConfig.of("%RETRY%g", 1, 6);
        group = GroupConfig.named("g");
        reconsumeTimes = 2;
        maxReconsumeTimes = OptionalInt.of(2);
        isConsumedInOrder = true;

        assertThat(decide()).isEqualTo(new Decision.Accept(TopicConfig.of("%DLQ%g", 1, 6), true, -1));
    }

    @Test
    void a_dead_letter_resent_by_an_operator_reaches_ordered_consumers() {
        topicName = "%RETRY%g";
        topic = TopicConfig.of("%RETRY%g", 1, 6);
        group = GroupConfig.named("g");
        isConsumedInOrder = true;
        producerGroup = Names.OPERATOR_PRODUCER;

        assertThat(decide()).isEqualTo(new Decision.Accept(topic, false, 0));
    }

    @Test
    void a_retry_topic_without_its_group_is_rejected() {
        topicName = "%RETRY%g";
        assertRejected(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "%RETRY%g");
    }

    @ParameterizedTest
    @CsvSource({"16, -1, %RETRY%g", "17, -1, %DLQ%g", "3, 3, %RETRY%g", "4, 3, %DLQ%g"})
    void a_message_with_too_many_retries_goes_to_the_dead_letter_topic(int times, int max, String target) {
        topicName = "%RETRY%g";
        topic = TopicConfig.of("%RETRY%g", 1, 6);
        group = GroupConfig.named("g");
        reconsumeTimes = times;
        maxReconsumeTimes = max < 0 ? OptionalInt.empty() : OptionalInt.of(max);

        assertThat(decide())
                .isInstanceOfSatisfying(
                        Decision.Accept.class,
                        accept -> assertThat(accept.topic().name()).isEqualTo(target));
    }

    @Test
    void an_existing_dead_letter_topic_is_not_created_again() {
        topicName = "%RETRY%g";
        group = GroupConfig.named("g");
        reconsumeTimes = 99;
        deadLetters = TopicConfig.of("%DLQ%g", 2, 6);
        assertThat(decide()).isEqualTo(new Decision.Accept(TopicConfig.of("%DLQ%g", 2, 6), false, -1));
    }

    @Test
    void a_batch_to_the_retry_topic_is_rejected() {
        topicName = "%RETRY%g";
        topic = TopicConfig.of("%RETRY%g", 1, 6);
        group = GroupConfig.named("g");
        isBatch = true;
        assertRejected(ResponseCode.MESSAGE_ILLEGAL, "batch");
    }

    private Decision decide() {
        if (!Names.isRetryTopic(topicName)) return SendRules.decide(send(4), facts());
        var known = group == null ? null : new RetrySendRules.Group(group, deadLetters, false, isConsumedInOrder);
        return RetrySendRules.decide(send(4), facts(), known);
    }

    private void assertRejected(int code, String why) {
        assertThat(decide()).isInstanceOfSatisfying(Decision.Reject.class, reject -> {
            assertThat(reject.code()).isEqualTo(code);
            assertThat(reject.why()).contains(why);
        });
    }

    private Request.Send send(int defaultQueues) {
        return new Request.Send(
                producerGroup,
                topicName,
                "TBW102",
                defaultQueues,
                queueId,
                sysFlag,
                0,
                0,
                properties,
                reconsumeTimes,
                maxReconsumeTimes,
                isBatch,
                MemorySegment.ofArray(new byte[bodyBytes]));
    }

    private SendRules.Facts facts() {
        return new SendRules.Facts(
                rejection == null ? null : new Decision.Reject(ResponseCode.SERVICE_NOT_AVAILABLE, rejection),
                topic,
                template,
                mayCreate,
                hasRoom,
                1024,
                LIMITS,
                delays,
                delayedCount,
                (int) Limit.MAX_DELAYED_MESSAGES.standard(),
                tooNew,
                1_000);
    }
}
