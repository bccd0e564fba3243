// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.QueueCounts;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.TopicConfigs;
import io.trijet.protocol.body.TopicRoute;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.replication.ReplicationMode;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Topics that are not the same on all broker names: tools of RocketMQ ask one broker, or each master in turn.
class TopicsPerBrokerTest {
    private static final List<String> BROKERS = List.of("broker-a", "broker-b", "broker-c");

    private final TestCluster cluster = new TestCluster(ReplicationMode.RAFT, 3, BROKERS, UnaryOperator.identity());

    @BeforeEach
    void start() {
        cluster.start();
    }

    /// At the address of this broker name.
    private Frame ask(String broker, int code, Fields fields, MemorySegment body) {
        var answer = new TestClient(cluster, cluster.node(1), BROKERS.indexOf(broker)).ask(code, fields, body);
        cluster.pass(Duration.ofSeconds(1));
        return answer;
    }

    private Frame ask(String broker, int code, Fields fields) {
        return ask(broker, code, fields, Response.NO_BODY);
    }

    private static void assertDone(Frame answer) {
        assertThat(answer.code()).as(String.valueOf(answer.remark())).isEqualTo(ResponseCode.SUCCESS);
    }

    private static Fields.Builder topic(String name, int queues, int permission) {
        return Fields.builder()
                .add("topic", name)
                .add("defaultTopic", "TBW102")
                .add("readQueueNums", queues)
                .add("writeQueueNums", queues)
                .add("perm", permission)
                .add("topicFilterType", "SINGLE_TAG");
    }

    private void createOn(String broker, int queues, int permission) {
        assertDone(ask(
                broker,
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                topic("T", queues, permission).build()));
    }

    /// As `mqadmin updateTopic -c` does it.
    private void createOnEach(int queues) {
        for (var broker : BROKERS) createOn(broker, queues, 6);
    }

    private void deleteOn(String broker) {
        assertDone(ask(broker, RequestCode.DELETE_TOPIC_IN_BROKER, Fields.of("topic", "T")));
    }

    /// `broker:writeQueues:permission`, as each node says it.
    private List<String> route() {
        List<String> said = List.of("not asked");
        for (int node = 0; node < 3; node++) {
            var answer = new TestClient(cluster, cluster.node(node))
                    .ask(RequestCode.GET_ROUTEINFO_BY_TOPIC, Fields.of("topic", "T"));
            var queues = answer.code() == ResponseCode.TOPIC_NOT_EXIST
                    ? List.<String>of()
                    : TopicRoute.fromJson(Json.read(answer.body())).queues().stream()
                            .map(TopicsPerBrokerTest::text)
                            .toList();
            if (node > 0) assertThat(queues).isEqualTo(said);
            said = queues;
        }
        return said;
    }

    private static String text(QueueCounts queues) {
        return queues.brokerName() + ":" + queues.writeQueues() + ":" + queues.permission();
    }

    /// A producer whose route names this broker.
    private int sendTo(String broker, int queueId) {
        var fields = TestClient.sendFields("T", queueId, MessageProperties.NONE);
        return ask(broker, RequestCode.SEND_MESSAGE_V2, fields, TestClient.bytes("body"))
                .code();
    }

    private long offset(int code, String broker) {
        var answer = ask(broker, code, Fields.of("topic", "T", "queueId", "0"));
        return answer.code() == ResponseCode.SUCCESS ? Long.parseLong(TestClient.field(answer, "offset")) : -1;
    }

    private List<TopicConfig> listedOn(String broker) {
        var answer = ask(broker, RequestCode.GET_ALL_TOPIC_CONFIG, Fields.NONE);
        return TopicConfigs.fromJson(Json.read(answer.body())).topics();
    }

    @Test
    void a_topic_created_on_one_broker_exists_only_there() {
        createOn("broker-b", 4, 6);

        assertThat(route()).containsExactly("broker-b:4:6");
        assertThat(listedOn("broker-b")).extracting(TopicConfig::name).contains("T");
        assertThat(listedOn("broker-a")).extracting(TopicConfig::name).doesNotContain("T");
        var described = ask("broker-c", RequestCode.GET_TOPIC_CONFIG, Fields.of("topic", "T"));
        assertThat(described.code()).isEqualTo(ResponseCode.TOPIC_NOT_EXIST);
    }

    @Test
    void queue_counts_and_permissions_change_only_on_the_addressed_broker() {
        createOnEach(8);
        createOn("broker-b", 2, 4);

        assertThat(route()).containsExactly("broker-a:8:6", "broker-b:2:4", "broker-c:8:6");
        assertThat(sendTo("broker-b", 0)).isEqualTo(ResponseCode.NO_PERMISSION);
        assertThat(sendTo("broker-c", 7)).isEqualTo(ResponseCode.SUCCESS);

        createOn("broker-b", 2, 6);
        assertThat(sendTo("broker-b", 1)).isEqualTo(ResponseCode.SUCCESS);
        assertThat(sendTo("broker-b", 7)).isEqualTo(ResponseCode.INVALID_PARAMETER);
    }

    /// Where all groups of a node share an address, tools cannot say which they mean.
    @Test
    void a_request_that_names_no_broker_means_all_of_them() {
        var shared = new TestCluster(ReplicationMode.RAFT, 3, BROKERS, UnaryOperator.identity(), _ -> false);
        shared.start();
        var client = new TestClient(shared, shared.node(1));
        assertDone(client.ask(
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                topic("T", 3, 6).add("bname", "broker-b").build()));
        assertDone(
                client.ask(RequestCode.UPDATE_AND_CREATE_TOPIC, topic("T", 5, 6).build()));
        shared.pass(Duration.ofSeconds(1));

        var answer = client.ask(RequestCode.GET_ROUTEINFO_BY_TOPIC, Fields.of("topic", "T"));
        assertThat(TopicRoute.fromJson(Json.read(answer.body())).queues())
                .extracting(QueueCounts::writeQueues)
                .containsExactly(5, 5, 5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"broker-a", "broker-b"})
    void a_topic_that_is_deleted_on_one_broker_stays_on_the_others(String broker) {
        createOnEach(1);
        for (var each : BROKERS) {
            assertThat(sendTo(each, 0)).isZero();
            assertDone(ask(
                    each,
                    RequestCode.UPDATE_CONSUMER_OFFSET,
                    Fields.of("consumerGroup", "g", "topic", "T", "queueId", "0", "commitOffset", "1")));
        }

        deleteOn(broker);

        assertThat(route()).hasSize(2).noneMatch(queues -> queues.startsWith(broker));
        assertThat(offset(RequestCode.GET_MAX_OFFSET, broker)).isEqualTo(-1);
        createOn(broker, 1, 6);
        for (var each : BROKERS)
            assertThat(committed(each)).as(each).isEqualTo(each.equals(broker) ? ResponseCode.QUERY_NOT_FOUND : 0);
        for (var each : BROKERS) assertThat(messagesOn(each)).as(each).isEqualTo(each.equals(broker) ? 0 : 1);
    }

    private long messagesOn(String broker) {
        return offset(RequestCode.GET_MAX_OFFSET, broker) - offset(RequestCode.GET_MIN_OFFSET, broker);
    }

    private int committed(String broker) {
        return ask(
                        broker,
                        RequestCode.QUERY_CONSUMER_OFFSET,
                        Fields.of("consumerGroup", "g", "topic", "T", "queueId", "0", "setZeroIfNotFound", "false"))
                .code();
    }

    @Test
    void a_topic_is_gone_once_it_was_deleted_on_its_last_broker() {
        createOnEach(1);
        for (var broker : BROKERS) deleteOn(broker);

        assertThat(route()).isEmpty();
        assertThat(cluster.node(2).shard().topics()).isEmpty();
    }

    @Test
    void per_broker_topic_settings_survive_a_restart() {
        createOnEach(8);
        createOn("broker-c", 2, 6);
        deleteOn("broker-a");

        for (int node = 0; node < 3; node++) cluster.node(node).cutPower();
        cluster.start();

        assertThat(route()).containsExactly("broker-b:8:6", "broker-c:2:6");
    }

    @Test
    void a_send_creates_the_topic_on_the_brokers_that_lack_it_and_leaves_the_others() {
        createOn("broker-b", 2, 6);

        assertThat(sendTo("broker-a", 0)).isZero();

        assertThat(route()).containsExactly("broker-a:4:6", "broker-b:2:6", "broker-c:4:6");
    }

    @Test
    void a_send_to_a_later_shard_also_creates_the_topic_on_the_brokers_that_lack_it() {
        createOn("broker-a", 2, 6);

        assertThat(sendTo("broker-c", 0)).isZero();

        assertThat(route()).containsExactly("broker-a:2:6", "broker-b:4:6", "broker-c:4:6");
    }

    @Test
    void the_internal_per_broker_attribute_is_hidden_and_cannot_be_set() {
        createOn("broker-b", 4, 6);
        var listed = listedOn("broker-b").stream()
                .filter(topic -> topic.name().equals("T"))
                .findFirst();
        assertThat(listed)
                .hasValueSatisfying(topic -> assertThat(topic.attributes()).isEmpty());

        var change = topic("U", 4, 6).add("attributes", "+trijet.brokers={}").build();
        assertThat(ask(BROKERS.getFirst(), RequestCode.UPDATE_AND_CREATE_TOPIC, change)
                        .code())
                .isEqualTo(ResponseCode.INVALID_PARAMETER);
    }

    @Test
    void the_topic_that_is_named_after_a_broker_is_on_that_broker() {
        var answer = ask(BROKERS.getFirst(), RequestCode.GET_ROUTEINFO_BY_TOPIC, Fields.of("topic", "broker-b"));

        assertThat(TopicRoute.fromJson(Json.read(answer.body())).queues())
                .extracting(QueueCounts::brokerName)
                .containsExactly("broker-b");
        assertThat(listedOn("broker-a"))
                .extracting(TopicConfig::name)
                .contains("broker-a")
                .doesNotContain("broker-b");
    }
}
