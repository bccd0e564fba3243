// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ClusterInfo;
import io.trijet.protocol.body.ConsumeFrom;
import io.trijet.protocol.body.ConsumeType;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.body.KvTable;
import io.trijet.protocol.body.LockedQueues;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.QueueLockRequest;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.body.TopicRoute;
import io.trijet.protocol.body.TopicStats;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.view.NodeView;
import io.trijet.storage.index.QueueKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/// Routing of requests to a node's shards, from whichever node.
class RequestRouterTest {
    private static final List<String> NAMES = List.of("broker-a", "broker-b", "broker-c");

    private final TestCluster cluster = new TestCluster(ReplicationMode.SYNC, 3, NAMES, UnaryOperator.identity());

    RequestRouterTest() {
        cluster.start();
    }

    private TestClient client(int node) {
        return new TestClient(cluster, cluster.node(node));
    }

    /// At the client address of a group.
    private TestClient client(int node, int shard) {
        return new TestClient(cluster, cluster.node(node), shard);
    }

    private static Fields send(String topic, String brokerName) {
        return Fields.builder()
                .addAll(TestClient.sendFields(topic, 0, MessageProperties.NONE))
                .add("n", brokerName)
                .build();
    }

    private Frame send(TestClient client, String topic, String brokerName, String body) {
        var answer = client.ask(RequestCode.SEND_MESSAGE_V2, send(topic, brokerName), TestClient.bytes(body));
        assertThat(answer.code()).as(answer.remark()).isZero();
        return answer;
    }

    private long messages(int node, int shard, String topic) {
        return cluster.node(node).shard(shard).queues().stream()
                .filter(queue -> queue.queue().equals(new QueueKey(topic, 0)))
                .mapToLong(NodeView.QueueView::maxOffset)
                .sum();
    }

    private static long groupOf(Frame answer) {
        return MessageId.parse(TestClient.field(answer, "msgId")).physicalOffset() >>> 48;
    }

    @Test
    void a_send_through_any_node_is_stored_on_the_broker_name_that_it_names() {
        for (int node = 0; node < 3; node++) {
            for (int shard = 0; shard < 3; shard++) {
                var answer = send(client(node), "T", NAMES.get(shard), "from " + node);
                assertThat(groupOf(answer)).isEqualTo(shard);
                assertThat(TestClient.field(answer, "queueOffset")).isEqualTo("" + node);
            }
        }
        cluster.pass(Duration.ofSeconds(1));
        for (int shard = 0; shard < 3; shard++)
            assertThat(messages(2, shard, "T")).isEqualTo(3);
    }

    /// Clients before RocketMQ 5 name none, and an asynchronous sender that tries again elsewhere names the one
    /// that it tried first.
    @Test
    void the_port_of_a_shard_overrides_the_broker_name_in_a_send() {
        for (int shard = 1; shard < 3; shard++) {
            assertThat(groupOf(client(0, shard).sendMessage("T", "m"))).isEqualTo(shard);
            assertThat(groupOf(send(client(0, shard), "T", "broker-a", "m"))).isEqualTo(shard);
            assertThat(groupOf(send(client(0, shard), "T", "broker-of-old", "m")))
                    .isEqualTo(shard);
        }
        assertThat(groupOf(client(2).sendMessage("T", "m"))).isZero();
    }

    @Test
    void a_topic_created_by_a_send_to_another_shard_is_stored_in_the_first_shard() {
        send(client(1), "T", "broker-b", "m");
        cluster.pass(Duration.ofSeconds(1));

        for (int node = 0; node < 3; node++) {
            assertThat(cluster.node(node).view().topics()).hasSize(1);
            assertThat(cluster.node(node).shard(1).topics()).isEmpty();
        }
        var made = cluster.node(0).view().topics().getFirst();
        assertThat(made.readQueues()).isEqualTo(4);
    }

    @Test
    void many_sends_to_a_new_topic_make_it_once() {
        var client = client(1);
        var numbers = new ArrayList<Integer>();
        for (int i = 0; i < 20; i++) {
            numbers.add(client.send(RequestCode.SEND_MESSAGE_V2, send("T", "broker-b"), TestClient.bytes("m" + i), 0));
        }

        for (int number : numbers) assertThat(client.await(number).code()).isZero();
        assertThat(messages(1, 1, "T")).isEqualTo(20);
    }

    @Test
    void a_send_is_rejected_and_not_stored_if_its_topic_cannot_be_created() {
        cluster.node(0).kill();
        cluster.pass(Duration.ofSeconds(2));
        var client = client(1);

        var answer = client.ask(RequestCode.SEND_MESSAGE_V2, send("T", "broker-b"), TestClient.bytes("m"));

        assertThat(answer.code()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
        assertThat(answer.remark()).contains("topic T could not be created").contains("promote a node");
        assertThat(messages(1, 1, "T")).isZero();
    }

    @Test
    void routes_and_cluster_info_list_every_broker_name_with_equal_queues() {
        send(client(0), "T", "broker-a", "m");
        cluster.pass(Duration.ofSeconds(1));
        for (int node = 0; node < 3; node++) {
            var answer = client(node).ask(RequestCode.GET_ROUTEINFO_BY_TOPIC, Fields.of("topic", "T"));
            var route = TopicRoute.fromJson(Json.read(answer.body()));
            assertThat(route.queues())
                    .extracting(queues -> queues.brokerName() + " " + queues.readQueues())
                    .containsExactly("broker-a 4", "broker-b 4", "broker-c 4");
            assertThat(route.brokers().get(0).addresses())
                    .hasToString("{0=10.0.0.1:10911, 2=10.0.0.2:10911, 3=10.0.0.3:10911}");
            assertThat(route.brokers().get(1).addresses())
                    .hasToString("{0=10.0.0.2:11011, 1=10.0.0.1:11011, 3=10.0.0.3:11011}");
            assertThat(route.brokers().get(2).addresses())
                    .hasToString("{0=10.0.0.3:11111, 1=10.0.0.1:11111, 2=10.0.0.2:11111}");
            var cluster = client(node).ask(RequestCode.GET_BROKER_CLUSTER_INFO, Fields.NONE);
            assertThat(ClusterInfo.fromJson(Json.read(cluster.body())).brokers())
                    .isEqualTo(route.brokers());
        }
    }

    @Test
    void a_broker_name_whose_leader_died_has_no_id_0_and_keeps_its_queues() {
        send(client(0), "T", "broker-a", "m");
        cluster.node(1).kill();
        cluster.pass(Duration.ofSeconds(2));

        var answer = client(0).ask(RequestCode.GET_ROUTEINFO_BY_TOPIC, Fields.of("topic", "T"));

        var route = TopicRoute.fromJson(Json.read(answer.body()));
        assertThat(route.queues()).hasSize(3);
        assertThat(route.brokers().get(1).addresses()).hasToString("{1=10.0.0.1:11011, 3=10.0.0.3:11011}");
    }

    @Test
    void queries_return_the_data_of_the_addressed_broker_name() {
        for (var name : NAMES) send(client(0), "T", name, "m");
        cluster.pass(Duration.ofSeconds(1));

        for (int shard = 0; shard < 3; shard++) {
            var stats = client(2, shard).ask(RequestCode.GET_TOPIC_STATS_INFO, Fields.of("topic", "T"));
            assertThat(TopicStats.fromJson(Json.read(stats.body())).queues())
                    .hasSize(4)
                    .containsKey(new MessageQueue("T", NAMES.get(shard), 0));
        }
        var unknown = client(2).ask(RequestCode.GET_TOPIC_STATS_INFO, Fields.of("topic", "U"));
        assertThat(unknown.code()).isEqualTo(ResponseCode.TOPIC_NOT_EXIST);
        var runtime = client(1, 1).ask(RequestCode.GET_BROKER_RUNTIME_INFO, Fields.NONE);
        assertThat(KvTable.fromJson(Json.read(runtime.body())).table())
                .containsEntry("putMessageTimesTotal", "1")
                .containsKey("putTps");
    }

    @Test
    void messages_are_found_by_id_and_by_key_in_any_group_from_any_node() {
        var keyed = MessageProperties.NONE.edit().set("KEYS", "k1").build();
        var ids = new ArrayList<String>();
        for (var name : NAMES) {
            var fields = Fields.builder()
                    .addAll(TestClient.sendFields("T", 0, keyed))
                    .add("n", name)
                    .build();
            var answer = client(0).ask(RequestCode.SEND_MESSAGE_V2, fields, TestClient.bytes(name));
            ids.add(TestClient.field(answer, "msgId"));
        }
        cluster.pass(Duration.ofSeconds(1));

        for (int i = 0; i < 3; i++) {
            long offset = MessageId.parse(ids.get(i)).physicalOffset();
            var found = client(1).ask(RequestCode.VIEW_MESSAGE_BY_ID, Fields.of("offset", "" + offset, "topic", "T"));
            assertThat(TestClient.text(MessageCodec.body(found.body(), 0))).isEqualTo(NAMES.get(i));
        }
        var fields = Fields.of(
                "topic", "T", "key", "k1", "maxNum", "10", "beginTimestamp", "0", "endTimestamp", "" + Long.MAX_VALUE);
        for (int shard = 0; shard < 3; shard++) {
            var found = client(2, shard).ask(RequestCode.QUERY_MESSAGE, fields);
            assertThat(MessageCodec.decodeAll(found.body()))
                    .extracting(message -> TestClient.text(message.body()))
                    .containsExactly(NAMES.get(shard));
        }
    }

    private TestClient consumer(int node) {
        var client = client(node);
        var consumer = new ConsumerRegistration(
                "g",
                ConsumeType.CONSUME_PASSIVELY,
                MessageModel.CLUSTERING,
                ConsumeFrom.CONSUME_FROM_FIRST_OFFSET,
                List.of(Subscription.ofTags("T", "*", 1)));
        var heartbeat = new Heartbeat("c1", List.of(), List.of(consumer), 0, false);
        assertThat(client.ask(RequestCode.HEART_BEAT, Fields.NONE, heartbeat.encode())
                        .code())
                .isZero();
        cluster.pass(Duration.ofSeconds(1));
        return client;
    }

    private static Fields pull(String brokerName) {
        return Fields.builder()
                .addAll(ConsumerWorld.pull("g", "T", 0, 0, 2, 15_000, null, 1))
                .add("bname", brokerName)
                .build();
    }

    @Test
    void a_consumer_that_is_registered_once_pulls_from_every_group_on_the_node() {
        for (var name : NAMES) send(client(0), "T", name, "in " + name);
        consumer(0);
        var client = consumer(1);

        for (var name : NAMES) {
            var answer = client.ask(RequestCode.PULL_MESSAGE, pull(name));
            assertThat(answer.code()).as(answer.remark()).isZero();
            assertThat(MessageCodec.decodeAll(answer.body()))
                    .extracting(message -> TestClient.text(message.body()))
                    .containsExactly("in " + name);
        }
    }

    private static Fields offset(String brokerName, String... more) {
        var fields =
                Fields.builder().add("consumerGroup", "g").add("topic", "T").add("queueId", 0);
        for (int i = 0; i < more.length; i += 2) fields.add(more[i], more[i + 1]);
        return fields.add("bname", brokerName).build();
    }

    @Test
    void offsets_are_stored_per_broker_name_and_deleted_with_the_topic() {
        send(client(0), "T", "broker-c", "m");
        consumer(0);
        var client = client(1);
        var commit = client.ask(RequestCode.UPDATE_CONSUMER_OFFSET, offset("broker-c", "commitOffset", "1"));
        assertThat(commit.code()).as(commit.remark()).isZero();

        assertThat(TestClient.field(client.ask(RequestCode.QUERY_CONSUMER_OFFSET, offset("broker-c")), "offset"))
                .isEqualTo("1");
        assertThat(TestClient.field(client.ask(RequestCode.QUERY_CONSUMER_OFFSET, offset("broker-a")), "offset"))
                .isEqualTo("0");
        cluster.pass(Duration.ofSeconds(1));
        assertThat(cluster.node(0).shard(2).state().offset("g", new QueueKey("T", 0)))
                .hasValue(1);

        for (int shard = 0; shard < 3; shard++) {
            var deleted = client(1, shard).ask(RequestCode.DELETE_TOPIC_IN_BROKER, Fields.of("topic", "T"));
            assertThat(deleted.code()).as(deleted.remark()).isZero();
        }
        cluster.pass(Duration.ofSeconds(1));
        assertThat(cluster.node(0).shard(2).state().offsetCount()).isZero();
        assertThat(cluster.node(2).view().topics())
                .extracting(topic -> topic.name())
                .doesNotContain("T");
    }

    @Test
    void queues_are_locked_at_any_node() {
        send(client(0), "T", "broker-a", "m");
        consumer(0);
        var wanted = List.of(new MessageQueue("T", "broker-c", 0), new MessageQueue("T", "broker-c", 2));

        var body = new QueueLockRequest("g", "c1", wanted).encode();
        var answer = client(1).ask(RequestCode.LOCK_BATCH_MQ, Fields.NONE, body);

        assertThat(LockedQueues.fromJson(Json.read(answer.body())).queues()).containsExactlyElementsOf(wanted);
        var other = new QueueLockRequest("g", "c2", wanted).encode();
        var rejected = client(0).ask(RequestCode.LOCK_BATCH_MQ, Fields.NONE, other);
        assertThat(LockedQueues.fromJson(Json.read(rejected.body())).queues()).isEmpty();
        assertThat(client(2).ask(RequestCode.UNLOCK_BATCH_MQ, Fields.NONE, body).code())
                .isZero();
        cluster.pass(Duration.ofSeconds(1));
        var taken = client(0).ask(RequestCode.LOCK_BATCH_MQ, Fields.NONE, other);
        assertThat(LockedQueues.fromJson(Json.read(taken.body())).queues()).containsExactlyElementsOf(wanted);
    }
}
