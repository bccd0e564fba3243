// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admin;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static io.trijet.broker.ConsumerWorld.messages;
import static io.trijet.broker.ConsumerWorld.pull;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.DayTraffic;
import io.trijet.protocol.body.TopicStats;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Traffic statistics for RocketMQ's tools: measured, for the broker name that was asked.
final class StatisticsTest {
    private final ConsumerWorld world = ConsumerWorld.single();
    private final ClientLine consumer = world.connect();

    @BeforeEach
    void ten_messages_come_and_a_group_gets_them_and_fails_once() {
        world.createTopic("T", 4);
        world.heartbeat(world.leader(), consumer, "c1", "g", "T", "*");
        for (int i = 0; i < 8; i++) world.send("T", 0, "hello");
        world.sendBatch("T", 0, "hello", "hello");
        var pulled = ask(RequestCode.PULL_MESSAGE, pull("g", "T", 0, 0));
        var failed = Fields.builder()
                .add("offset", messages(pulled).getFirst().physicalOffset())
                .add("group", "g")
                .add("delayLevel", 0)
                .build();
        assertThat(ask(RequestCode.CONSUMER_SEND_MSG_BACK, failed).code()).isZero();
    }

    private Frame ask(int code, Fields fields) {
        return world.ask(world.leader(), consumer, code, fields);
    }

    private Frame statistic(String name, String key) {
        var fields = Fields.builder().add("statsName", name).add("statsKey", key);
        return ask(RequestCode.VIEW_BROKER_STATS_DATA, fields.build());
    }

    private static JsonObject span(Frame answer, String name) {
        return Json.readObject(answer.body()).object(name).orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({
        "TOPIC_PUT_NUMS,T,10",
        "GROUP_GET_NUMS,T@g,10",
        "GROUP_GET_LATENCY,T@g,0",
        "GROUP_GET_LATENCY,0@T@g,0",
        "SNDBCK_PUT_NUMS,T@g,1",
        "TOPIC_PUT_NUMS,SCHEDULE_TOPIC_XXXX,1",
        "BROKER_PUT_NUMS,trijet,11",
        "BROKER_GET_NUMS,trijet,10",
        "BROKER_PUT_NUMS_WITHOUT_SYSTEM_TOPIC,trijet,10",
        "BROKER_GET_NUMS_WITHOUT_SYSTEM_TOPIC,trijet,10"
    })
    void each_statistic_reports_its_sums_and_rate(String name, String key, long messages) {
        var answer = statistic(name, key);
        for (var window : new String[] {"statsMinute", "statsHour", "statsDay"})
            assertThat(span(answer, window).number("sum", -1)).as(window).isEqualTo(messages);
        assertThat(span(answer, "statsMinute").decimal("tps", -1)).isEqualTo(messages / 10.0);
    }

    @Test
    void waiting_messages_count_for_their_system_topic_and_for_their_own_topic_when_delivered() {
        world.send("T", 0, "later", "DELAY\u00011\u0002");
        world.send("T", 0, "undecided", "TRAN_MSG\u0001true\u0002");
        assertThat(today("T")).isEqualTo(10);
        assertThat(today("SCHEDULE_TOPIC_XXXX")).isEqualTo(2);
        assertThat(today("RMQ_SYS_TRANS_HALF_TOPIC")).isEqualTo(1);
        world.world.runFor(2 * SECOND);
        assertThat(today("T")).isEqualTo(11);
    }

    private long today(String topic) {
        return span(statistic("TOPIC_PUT_NUMS", topic), "statsDay").number("sum", -1);
    }

    @Test
    void sizes_are_those_of_the_stored_messages() {
        long put = span(statistic("TOPIC_PUT_SIZE", "T"), "statsDay").number("sum", 0);
        assertThat(put).isGreaterThan(10 * 91);
        assertThat(span(statistic("GROUP_GET_SIZE", "T@g"), "statsDay").number("sum", 0))
                .isEqualTo(put);
        assertThat(span(statistic("TOPIC_PUT_NUMS", "T"), "statsDay").decimal("avgpt", 0))
                .isEqualTo(10.0 / 9);
    }

    @ParameterizedTest
    @CsvSource({
        "TOPIC_PUT_NUMS,other",
        "GROUP_GET_NUMS,T@other",
        "GROUP_GET_NUMS,T",
        "GROUP_GET_LATENCY,1@T@g",
        "GROUP_GET_LATENCY,x@T@g",
        "BROKER_PUT_NUMS,other",
        "TRANSACTION_PUT_NUMS,T"
    })
    void an_unknown_statistic_is_rejected_as_in_rocketmq(String name, String key) {
        var answer = statistic(name, key);
        assertThat(answer.code()).isEqualTo(ResponseCode.SYSTEM_ERROR);
        assertThat(answer.remark()).contains(name, key);
    }

    @Test
    void a_recreated_topic_starts_without_statistics() {
        var topic = Fields.builder().add("topic", "T").build();
        assertThat(ask(RequestCode.DELETE_TOPIC_IN_BROKER, topic).code()).isZero();
        world.createTopic("T", 4);
        world.settle();
        assertThat(statistic("TOPIC_PUT_NUMS", "T").code()).isEqualTo(ResponseCode.SYSTEM_ERROR);
        assertThat(statistic("GROUP_GET_NUMS", "T@g").code()).isEqualTo(ResponseCode.SYSTEM_ERROR);
        assertThat(statistic("TOPIC_PUT_NUMS", "SCHEDULE_TOPIC_XXXX").code()).isZero();
    }

    @Test
    void after_a_minute_traffic_leaves_the_minute_window_and_stays_in_the_hour_window() {
        world.world.runFor(61 * SECOND);
        var answer = statistic("TOPIC_PUT_NUMS", "T");
        assertThat(span(answer, "statsMinute").number("sum", -1)).isZero();
        assertThat(span(answer, "statsHour").number("sum", -1)).isEqualTo(10);
    }

    @Test
    void topics_and_groups_report_their_rates() {
        var topic = ask(
                RequestCode.GET_TOPIC_STATS_INFO,
                Fields.builder().add("topic", "T").build());
        assertThat(TopicStats.fromJson(Json.read(topic.body())).putTps()).isEqualTo(1.0);
        var group = ask(
                RequestCode.GET_CONSUME_STATS,
                Fields.builder().add("consumerGroup", "g").build());
        assertThat(ConsumeStats.fromJson(Json.read(group.body())).consumeTps()).isEqualTo(1.0);
    }

    @Test
    void the_traffic_of_the_day_is_summed_by_topic_and_by_group() {
        var day = DayTraffic.fromJson(
                Json.read(ask(RequestCode.GET_DAY_TRAFFIC, Fields.NONE).body()));

        assertThat(day.topics())
                .extracting(row -> row.name() + "=" + row.messages())
                .startsWith("T=10");
        assertThat(day.consumers())
                .extracting(row -> row.name() + "=" + row.messages())
                .containsExactly("g=10");
    }

    @Test
    void a_small_table_keeps_its_figures_while_others_fill_the_memory_for_statistics() {
        var memory = world.leader().machine.environment().memory();
        memory.open(MemoryHolder.METRIC_SAMPLES).set(memory.limitBytes(MemoryShare.STATISTICS));

        world.send("other", 0, "hello");
        world.world.runFor(20 * ConsumerWorld.SECOND);

        assertThat(today("T")).isEqualTo(10);
    }
}
