// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.api.remoting.CallerIdentity;
import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.DataVersion;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.GroupConfigs;
import io.trijet.protocol.body.KvTable;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.NameList;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.TopicConfigs;
import io.trijet.protocol.body.TopicStats;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.AnsweringBroker;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// An old broker with the group `g`, which has 71 dead letters.
final class InventoryReaderTest {
    private static final String DEAD = "%DLQ%g";
    private static final DataVersion VERSION = new DataVersion(1, 0, 1);

    private volatile int statsCode = ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST;
    private volatile String unreportedQueue = "";
    private volatile String copiedTo = "";

    private Response answer(Frame request) {
        return switch (request.code()) {
            case RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_BROKER ->
                Response.ok(NameList.topics(List.of()).encode());
            case RequestCode.GET_ALL_TOPIC_CONFIG ->
                Response.ok(new TopicConfigs(List.of(TopicConfig.of(DEAD, 1, 6)), VERSION).encode());
            case RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG ->
                Response.ok(new GroupConfigs(List.of(GroupConfig.named("g")), VERSION).encode());
            case RequestCode.GET_TOPIC_STATS_INFO -> {
                var queues = Map.of(new MessageQueue(DEAD, "broker-a", 0), new TopicStats.QueueRange(9, 80, 0));
                yield Response.ok(new TopicStats(new TreeMap<>(queues), 0).encode());
            }
            case RequestCode.GET_BROKER_RUNTIME_INFO -> Response.ok(new KvTable(Map.of()).encode());
            case RequestCode.GET_BROKER_CONFIG -> Response.ok();
            case RequestCode.GET_MIN_OFFSET -> Response.ok(Fields.of("offset", "2"));
            case RequestCode.GET_MAX_OFFSET -> {
                var queue =
                        request.fields().get("topic") + "/" + request.fields().get("queueId");
                yield Response.ok(Fields.of("offset", queue.equals(unreportedQueue) ? "5" : "0"));
            }
            case RequestCode.GET_CONSUMER_CONNECTION_LIST ->
                Response.reject(ResponseCode.CONSUMER_NOT_ONLINE, "nobody");
            case RequestCode.GET_CONSUME_STATS -> Response.reject(statsCode, "no progress");
            case RequestCode.QUERY_CONSUMER_OFFSET ->
                copiedTo.isEmpty()
                        ? Response.reject(ResponseCode.SYSTEM_ERROR, "not known here")
                        : Response.ok(Fields.of("offset", copiedTo));
            default -> Response.reject(ResponseCode.SYSTEM_ERROR, "not known here");
        };
    }

    private static Map<String, Long> lag(AnsweringBroker broker) throws Failure {
        return reader(broker).lagOf("T", List.of(Address.parse(broker.address())));
    }

    private static InventoryReader reader(AnsweringBroker broker) {
        return new InventoryReader(
                new RemoteCluster(List.of(Address.parse(broker.address())), CallerIdentity.ANONYMOUS), Set.of());
    }

    @ParameterizedTest
    @ValueSource(ints = {ResponseCode.SYSTEM_BUSY, ResponseCode.NO_PERMISSION, ResponseCode.SYSTEM_ERROR})
    void a_rejection_is_not_read_as_nothing_left(int code) throws Exception {
        try (var broker = new AnsweringBroker(this::answer)) {
            assertThat(lag(broker)).isEmpty();
            statsCode = code;
            assertThatThrownBy(() -> lag(broker)).isInstanceOf(Failure.class).hasMessageContaining("no progress");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SCHEDULE_TOPIC_XXXX/0", "SCHEDULE_TOPIC_XXXX/17", "RMQ_SYS_TRANS_HALF_TOPIC/0"})
    void messages_that_the_statistics_omit_are_waited_for(String queue) throws Exception {
        unreportedQueue = queue;
        try (var broker = new AnsweringBroker(this::answer)) {
            var left = Remainder.of(reader(broker).read(), "broker-a", Set.of(), List.of());

            assertThat(left.isEmpty()).isFalse();
            assertThat(left.findings())
                    .filteredOn(finding -> finding.verdict() == Finding.Verdict.PENDING)
                    .singleElement()
                    .satisfies(finding -> assertThat(finding.why()).startsWith("3 "));
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 71", "79, 1", "80, 0", "81, 71"})
    void dead_letters_count_as_copied_only_below_an_offset_within_their_queue(String offset, long left)
            throws Exception {
        copiedTo = offset;
        try (var broker = new AnsweringBroker(this::answer)) {
            var counts = reader(broker).read().brokers().getFirst().deadLetters();

            assertThat(counts.getOrDefault("g", 0L)).isEqualTo(left);
        }
    }

    @ParameterizedTest
    @CsvSource({"5, 4, 1", "5, 5, 0", "5, 6, 5", "0, 6, 0"})
    void messages_count_as_consumed_only_below_an_offset_within_their_queue(long end, long offset, long left)
            throws Exception {
        var queues = Map.of(new MessageQueue("T", "broker-a", 0), new ConsumeStats.Progress(end, offset, offset, 0));
        var stats = new ConsumeStats(new TreeMap<>(queues), 0);
        try (var broker = new AnsweringBroker(request ->
                request.code() == RequestCode.GET_CONSUME_STATS ? Response.ok(stats.encode()) : answer(request))) {
            long ofTopic = lag(broker).getOrDefault("g", 0L);
            long ofGroup = reader(broker).read().consumers().getFirst().totalLag();

            assertThat(List.of(ofTopic, ofGroup)).containsOnly(left);
        }
    }

    @Test
    void dead_letters_are_named_but_not_waited_for() throws Exception {
        try (var broker = new AnsweringBroker(this::answer)) {
            var old = reader(broker).read();
            var left = Remainder.of(old, "broker-a", Set.of(), List.of());
            assertThat(left.isEmpty()).isTrue();
            assertThat(left.findings())
                    .singleElement()
                    .satisfies(finding -> assertThat(finding.why()).startsWith("71 are only on broker-a"));
            assertThat(TakeoverRules.assess(old)).containsAll(left.findings());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {RequestCode.AUTH_LIST_USER, RequestCode.AUTH_LIST_ACL, RequestCode.GET_ALL_PRODUCER_INFO})
    void a_list_that_the_user_may_not_read_is_not_empty(int denied) throws Exception {
        try (var broker = new AnsweringBroker(request ->
                request.code() == denied ? Response.reject(ResponseCode.NO_PERMISSION, "denied") : answer(request))) {
            assertThatThrownBy(() -> reader(broker).read())
                    .isInstanceOf(Failure.class)
                    .hasMessageContaining("denied");
        }
    }
}
