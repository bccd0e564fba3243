// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ConsumeFrom;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.ConsumeType;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.body.KvTable;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.QueueCounts;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.body.TopicRoute;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.WireHost;
import io.trijet.replication.ReplicationMode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Requests of RocketMQ's clients and tools to a cluster like that of `./trijet up`:
/// three nodes with three broker names, in `raft`.
class DefaultClusterTest {
    private static final List<String> BROKER_NAMES = List.of("broker-a", "broker-b", "broker-c");

    private final TestCluster cluster =
            new TestCluster(ReplicationMode.RAFT, 3, BROKER_NAMES, UnaryOperator.identity());

    @BeforeEach
    void start() {
        cluster.start();
    }

    private TestClient client(int node) {
        return new TestClient(cluster, cluster.node(node));
    }

    private static Frame send(TestClient client, String topic, MessageProperties properties) {
        return client.await(client.sendMessage(topic, 0, "body", properties));
    }

    @ParameterizedTest
    @CsvSource({"DELAY, 0", "DELAY, -1", "TIMER_DELAY_SEC, 0", "TIMER_DELIVER_MS, 1"})
    void a_send_whose_delay_property_means_no_delay_succeeds(String name, String value) {
        for (int node = 0; node < 3; node++)
            assertThat(send(client(node), "T", MessageProperties.of(Map.of(name, value)))
                            .code())
                    .isEqualTo(ResponseCode.SUCCESS);
    }

    /// Whoever sends one-way is not told.
    @Test
    void rejected_sends_are_counted_by_reason() {
        var client = client(0);
        send(client, "T", MessageProperties.NONE);
        var delayed = TestClient.sendFields("T", 0, MessageProperties.of(Map.of("TIMER_DELAY_SEC", "9999999")));
        client.send(RequestCode.SEND_MESSAGE_V2, delayed, TestClient.bytes("m"), Frame.ONE_WAY);
        client.send(RequestCode.SEND_MESSAGE_V2, delayed, TestClient.bytes("m"), Frame.ONE_WAY);
        assertThat(send(client, "T", MessageProperties.of(Map.of("INNER_MULTI_DISPATCH", "%LMQ%x")))
                        .code())
                .isEqualTo(ResponseCode.MESSAGE_ILLEGAL);

        var node = cluster.node(0);
        assertThat(node.count(BrokerMetric.SENDS_REFUSED_DELAYED)).isEqualTo(2);
        assertThat(node.count(BrokerMetric.SENDS_REFUSED_ONE_WAY)).isEqualTo(2);
        assertThat(node.count(BrokerMetric.SENDS_REFUSED)).isEqualTo(3);
        assertThat(node.view().counters())
                .containsEntry("refusedSends.delayed", 2L)
                .containsEntry("refusedSends.liteTopic", 1L)
                .containsEntry("refusedSends.oneWay", 2L)
                .containsEntry("refusedSends.transactional", 0L);
    }

    @Test
    void a_send_response_has_the_unique_key_as_its_transaction_id() {
        var sent = send(client(1), "T", MessageProperties.of(Map.of("UNIQ_KEY", "7F00000100002A139A5518B4AAC20000")));
        assertThat(TestClient.field(sent, "transactionId")).isEqualTo("7F00000100002A139A5518B4AAC20000");
    }

    /// Tools compare it with the address of the broker name, to find the queue that the message is in.
    @Test
    void a_message_is_stored_under_the_address_of_its_broker_name() {
        for (int shard = 0; shard < BROKER_NAMES.size(); shard++) {
            var sent = new TestClient(cluster, cluster.node(shard), shard).sendMessage("T", "body");
            var address = new Address("10.0.0." + (shard + 1), 10_911 + 100 * shard);
            assertThat(MessageId.parse(TestClient.field(sent, "msgId")).storeHost())
                    .isEqualTo(WireHost.of(address));
        }
    }

    @Test
    void a_directly_consumed_message_is_pushed_with_its_broker_name() {
        var sent = new TestClient(cluster, cluster.node(1), 1).sendMessage("T", "body");
        var consumer = consumer("T");
        cluster.pass(Duration.ofSeconds(2));
        var cache = cluster.node(0).machine.disk().pageCache();
        cache.coldReadTakes(1_000_000);
        cache.evictAll();
        client(0)
                .send(
                        RequestCode.CONSUME_MESSAGE_DIRECTLY,
                        Fields.of("consumerGroup", "g", "clientId", "c1", "msgId", TestClient.field(sent, "msgId")));
        cluster.pass(Duration.ofSeconds(1));
        assertThat(consumer.pushes)
                .filteredOn(push -> push.code() == RequestCode.CONSUME_MESSAGE_DIRECTLY)
                .singleElement()
                .satisfies(
                        push -> assertThat(TestClient.field(push, "brokerName")).isEqualTo("broker-b"));
        assertThat(cache.loadCount()).isPositive();
    }

    @Test
    void traces_have_their_topic_on_every_broker_from_the_start() {
        var route = client(2).ask(RequestCode.GET_ROUTEINFO_BY_TOPIC, Fields.of("topic", "RMQ_SYS_TRACE_TOPIC"));
        assertThat(route.code()).isEqualTo(ResponseCode.SUCCESS);
        assertThat(TopicRoute.fromJson(Json.read(route.body())).queues())
                .extracting(QueueCounts::brokerName)
                .containsExactlyInAnyOrderElementsOf(BROKER_NAMES);
    }

    @Test
    void a_send_back_for_a_group_without_retry_queues_stores_no_retry() {
        var client = client(0);
        var sent = send(client, "T", MessageProperties.NONE);
        var config = GroupConfig.fromJson(Json.read(TestClient.bytes("{\"groupName\":\"g\",\"retryQueueNums\":0}")));
        assertThat(client.ask(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Fields.NONE, config.encode())
                        .code())
                .isZero();
        cluster.pass(Duration.ofSeconds(1));

        var physical = MessageId.parse(TestClient.field(sent, "msgId")).physicalOffset();
        var back = Fields.builder().add("offset", physical).add("group", "g").add("delayLevel", 0);
        assertThat(client.ask(RequestCode.CONSUMER_SEND_MSG_BACK, back.build()).code())
                .isZero();

        for (int node = 0; node < 3; node++)
            assertThat(cluster.node(node).count(BrokerMetric.MESSAGES_SENT_BACK))
                    .isZero();
    }

    private TestClient consumer(String topic) {
        var consumer = client(0);
        var registration = new ConsumerRegistration(
                "g",
                ConsumeType.CONSUME_PASSIVELY,
                MessageModel.CLUSTERING,
                ConsumeFrom.CONSUME_FROM_FIRST_OFFSET,
                List.of(Subscription.ofTags(topic, "*", 1)));
        var heartbeat = new Heartbeat("c1", List.of(), List.of(registration), 0, false);
        assertThat(consumer.ask(RequestCode.HEART_BEAT, Fields.NONE, heartbeat.encode())
                        .code())
                .isZero();
        cluster.pass(Duration.ofSeconds(1));
        return consumer;
    }

    private List<String> topicsWithLag() {
        var stats = client(1).ask(RequestCode.GET_CONSUME_STATS, Fields.of("consumerGroup", "g"));
        return ConsumeStats.fromJson(Json.read(stats.body())).queues().keySet().stream()
                .map(MessageQueue::topic)
                .distinct()
                .toList();
    }

    @Test
    void a_topic_that_a_running_group_has_unsubscribed_from_has_no_lag() {
        var client = client(0);
        for (var topic : List.of("old", "new")) send(client, topic, MessageProperties.NONE);
        var consumer = consumer("old");
        var progress = Fields.builder()
                .add("consumerGroup", "g")
                .add("topic", "old")
                .add("queueId", 0)
                .add("commitOffset", 1);
        assertThat(consumer.ask(RequestCode.UPDATE_CONSUMER_OFFSET, progress.build())
                        .code())
                .isZero();
        cluster.pass(Duration.ofSeconds(1));
        assertThat(topicsWithLag()).contains("old");

        consumer.hangUp();
        consumer("new");
        cluster.pass(Duration.ofSeconds(55));
        assertThat(topicsWithLag()).contains("new").doesNotContain("old");
    }

    private Frame createTopic(int node, String attributes) {
        var fields = Fields.builder()
                .add("topic", "T")
                .add("defaultTopic", "TBW102")
                .add("readQueueNums", 4)
                .add("writeQueueNums", 4)
                .add("perm", 6)
                .add("topicFilterType", "SINGLE_TAG")
                .add("attributes", attributes);
        return client(node).ask(RequestCode.UPDATE_AND_CREATE_TOPIC, fields.build());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "+cleanup.policy=COMPACTION",
                "+reserve.time=0",
                "+reserve.time=3600000",
                "+reserve.size=100",
                "+reserve.size=10GB",
                "+queue.type=BatchCQ",
                "+lite.topic.expiration=5",
                "+cleanup.polcy=DELETE"
            })
    void a_topic_attribute_without_effect_is_rejected_by_name(String attribute) {
        var rejected = createTopic(1, attribute);
        assertThat(rejected.code()).isEqualTo(ResponseCode.INVALID_PARAMETER);
        assertThat(rejected.remark()).contains("attribute " + attribute.substring(1), "has no effect here");
        assertThat(createTopic(1, "+message.type=FIFO,+cleanup.policy=DELETE").code())
                .isZero();
    }

    private SortedMap<String, String> updateGroup(String attributes) {
        var json = "{\"groupName\":\"g\",\"attributes\":{" + attributes + "}}";
        assertThat(client(1)
                        .ask(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Fields.NONE, TestClient.bytes(json))
                        .code())
                .isZero();
        cluster.pass(Duration.ofSeconds(1));
        var known = client(2).ask(RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG, Fields.of("group", "g"));
        return GroupConfig.fromJson(Json.read(known.body())).attributes();
    }

    @Test
    void group_attributes_are_added_with_plus_removed_with_minus_and_kept_by_other_updates() {
        assertThat(updateGroup("\"+priority.factor\":\"5\"")).isEqualTo(Map.of("priority.factor", "5"));
        assertThat(updateGroup("")).isEqualTo(Map.of("priority.factor", "5"));
        assertThat(updateGroup("\"-priority.factor\":\"\"")).isEmpty();
    }

    private long earliestMessage(int node) {
        var info = KvTable.fromJson(Json.read(client(node)
                .ask(RequestCode.GET_BROKER_RUNTIME_INFO, Fields.NONE)
                .body()));
        return Long.parseLong(info.table().get("earliestMessageTimeStamp"));
    }

    @Test
    void the_oldest_messages_time_is_reported() {
        long empty = earliestMessage(0);
        cluster.pass(Duration.ofMinutes(1));
        assertThat(earliestMessage(0)).isGreaterThan(empty);

        send(client(0), "T", MessageProperties.NONE);
        long stored = earliestMessage(0);
        cluster.pass(Duration.ofMinutes(1));
        assertThat(earliestMessage(0)).isEqualTo(stored).isGreaterThan(empty);
    }
}
