// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.AddedShard.Stage;
import io.trijet.cluster.config.NodeList;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.KeyPlacement;
import io.trijet.protocol.QueueSet;
import io.trijet.protocol.QueueSet.Slot;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.ResultCodec;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.TopicRoute;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.name.Names;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.mode.ReplicationFactory;
import io.trijet.shard.topic.FifoQueues;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Only an operator changes the queues of a FIFO topic, and then only the keys move that must.
final class FifoQueuesTest {
    private static final List<String> BROKERS = List.of("broker-a", "broker-b", "broker-c");
    private static final String FIFO = "+message.type=FIFO,+reserve.time=720";
    private static final int KEYS = 600;

    private final TestCluster cluster = new TestCluster(ReplicationMode.RAFT, 3, BROKERS, UnaryOperator.identity());

    @BeforeEach
    void start() {
        cluster.opener = ReplicationFactory::open;
        cluster.start();
    }

    private Frame ask(int shard, int code, Fields fields) {
        var answer = new TestClient(cluster, cluster.node(0), shard).ask(code, fields);
        cluster.pass(Duration.ofMillis(500));
        return answer;
    }

    private static Fields.Builder topic(int queues, int permission, String attributes) {
        return Fields.builder()
                .add("topic", "T")
                .add("defaultTopic", "TBW102")
                .add("readQueueNums", queues)
                .add("writeQueueNums", queues)
                .add("perm", permission)
                .add("topicFilterType", "SINGLE_TAG")
                .add("attributes", attributes);
    }

    private void put(int shard, Fields.Builder topic) {
        var answer = ask(shard, RequestCode.UPDATE_AND_CREATE_TOPIC, topic.build());
        assertThat(answer.code()).as(answer.remark()).isZero();
    }

    /// In one step, so that no original set is recorded: like a topic of an earlier version.
    private void createEverywhere(int queues) {
        put(0, topic(queues, 6, FIFO).add("trijetIfMissing", true));
    }

    private Frame routeOf(int node) {
        return new TestClient(cluster, cluster.node(node))
                .ask(RequestCode.GET_ROUTEINFO_BY_TOPIC, Fields.of("topic", "T", "trijetOwnBrokers", "true"));
    }

    private static TopicRoute route(Frame answer) {
        return TopicRoute.fromJson(Json.read(answer.body()));
    }

    private KeyPlacement placement() {
        var answer = routeOf(2);
        return KeyPlacement.of(ResultCodec.routed(Response.of(answer)));
    }

    private List<Slot> places() {
        var placement = placement();
        return IntStream.range(0, KEYS).mapToObj(i -> placement.place("k" + i)).toList();
    }

    /// The queues that the keys which moved had before, or have now.
    private static List<Slot> changed(List<Slot> these, List<Slot> others) {
        return IntStream.range(0, KEYS)
                .filter(i -> !these.get(i).equals(others.get(i)))
                .mapToObj(these::get)
                .toList();
    }

    private TopicConfig configOn(int shard) {
        return TopicConfig.fromJson(Json.read(ask(shard, RequestCode.GET_TOPIC_CONFIG, Fields.of("topic", "T"))
                .body()));
    }

    private int sendTo(int shard) {
        return new TestClient(cluster, cluster.node(0), shard)
                .sendMessage("T", "body")
                .code();
    }

    private void addBrokerName() {
        var members = new LinkedHashMap<NodeId, Address>();
        for (var node : cluster.nodes) {
            var clients = node.config.own().broker();
            members.put(node.config.self(), new Address(clients.host(), clients.port() + 1));
        }
        cluster.node(0).broker().proposeNodes(NodeList.formed(members).withShard("broker-d"), _ -> {});
        cluster.until(() -> cluster.nodes.stream()
                .allMatch(
                        node -> !node.broker().nodeList().shards(Stage.READABLE).isEmpty()));
    }

    @Test
    void one_more_queue_takes_keys_from_the_others_and_moves_no_other_key_also_after_a_restart() {
        createEverywhere(4);
        var before = places();
        put(1, topic(5, 6, ""));
        for (var node : cluster.nodes) node.cutPower();
        cluster.start();

        assertThat(changed(places(), before)).containsOnly(new Slot("broker-b", 4));
    }

    @Test
    void only_the_keys_of_a_closed_broker_name_move_and_they_return_when_it_is_opened() {
        createEverywhere(4);
        var before = places();
        ask(0, RequestCode.WIPE_WRITE_PERM_OF_BROKER, Fields.of("brokerName", "broker-a"));
        assertThat(changed(before, places())).extracting(Slot::broker).containsOnly("broker-a");

        ask(0, RequestCode.ADD_WRITE_PERM_OF_BROKER, Fields.of("brokerName", "broker-a"));
        assertThat(places()).isEqualTo(before);
    }

    @Test
    void deleting_the_topic_on_one_broker_name_moves_only_the_keys_of_that_broker_name() {
        createEverywhere(4);
        var before = places();
        ask(0, RequestCode.DELETE_TOPIC_IN_BROKER, Fields.of("topic", "T"));

        assertThat(changed(before, places())).extracting(Slot::broker).containsOnly("broker-a");
    }

    @Test
    void a_topic_created_read_only_has_its_original_key_placement_once_it_is_writable() {
        put(0, topic(4, 4, FIFO).add("trijetIfMissing", true));
        for (int shard = 0; shard < 3; shard++) put(shard, topic(4, 6, ""));

        assertThat(placement().original()).isEqualTo(placement().current());
    }

    @Test
    void the_original_queue_set_is_read_only_for_clients_and_is_deleted_with_its_topic() {
        createEverywhere(4);
        put(1, topic(5, 6, ""));
        var entry = Fields.of("namespace", FifoQueues.NAMESPACE, "key", "T", "value", "broker-a=1");
        assertThat(ask(0, RequestCode.PUT_KV_CONFIG, entry).code()).isEqualTo(ResponseCode.NO_PERMISSION);
        assertThat(ask(0, RequestCode.DELETE_KV_CONFIG, entry).code()).isEqualTo(ResponseCode.NO_PERMISSION);
        assertThat(ask(0, RequestCode.GET_KV_CONFIG, entry).code()).isZero();

        for (int shard = 0; shard < 3; shard++) ask(shard, RequestCode.DELETE_TOPIC_IN_BROKER, Fields.of("topic", "T"));
        assertThat(ask(0, RequestCode.GET_KV_CONFIG, entry).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
    }

    @Test
    void a_send_does_not_create_a_fifo_topic_on_another_broker_name() {
        put(1, topic(4, 6, FIFO));

        assertThat(sendTo(0)).isEqualTo(ResponseCode.TOPIC_NOT_EXIST);
        assertThat(sendTo(2)).isEqualTo(ResponseCode.TOPIC_NOT_EXIST);
        var missing = topic(4, 6, "").add("trijetIfMissing", true).build();
        assertThat(ask(0, RequestCode.UPDATE_AND_CREATE_TOPIC, missing).code()).isEqualTo(ResponseCode.TOPIC_NOT_EXIST);
        assertThat(placement().current()).hasToString("broker-b=4");
    }

    @Test
    void a_non_fifo_topic_keeps_its_retention_when_a_send_creates_it_on_another_broker_name() {
        put(1, topic(4, 6, "+reserve.time=720"));
        assertThat(sendTo(0)).isZero();
        ask(2, RequestCode.DELETE_TOPIC_IN_BROKER, Fields.of("topic", "T"));
        assertThat(sendTo(2)).isZero();

        for (int shard = 0; shard < 3; shard++)
            assertThat(configOn(shard).attributes()).containsEntry("reserve.time", "720");
    }

    @Test
    void a_fifo_topic_reaches_a_new_broker_name_and_moves_keys_only_when_an_operator_adds_it() {
        createEverywhere(4);
        var before = places();
        addBrokerName();
        assertThat(places()).isEqualTo(before);

        put(3, topic(4, 6, ""));
        var asked = places();
        assertThat(configOn(3).attributes()).isEqualTo(configOn(0).attributes());
        assertThat(changed(asked, before)).extracting(Slot::broker).containsOnly("broker-d");

        cluster.pass(Duration.ofSeconds(62));
        assertThat(places()).isEqualTo(asked);
    }

    @Test
    void growth_leaves_a_topic_alone_that_is_fifo_on_any_broker_name() {
        for (int shard = 0; shard < 3; shard++) put(shard, topic(4, 6, ""));
        put(2, topic(4, 6, FIFO));
        addBrokerName();

        assertThat(route(routeOf(0)).queues()).hasSize(3);
    }

    @Test
    void producers_with_a_queue_selector_keep_the_queues_of_a_broker_name_without_a_leader() {
        createEverywhere(4);
        assertThat(route(routeOf(0)).orderedQueues()).isEmpty();
        cluster.node(1).kill();
        cluster.node(2).kill();
        cluster.pass(Duration.ofSeconds(2));

        var route = route(routeOf(0));
        assertThat(route.brokers()).anyMatch(broker -> !broker.addresses().containsKey(0L));
        assertThat(route.orderedQueues()).hasValue("broker-a:4;broker-b:4;broker-c:4");
    }

    @Test
    void nothing_is_recorded_while_nodes_of_an_earlier_version_may_place_keys() {
        var world = ConsumerWorld.ofOldVersion(ReplicationMode.RAFT, 3);
        var line = world.connect();
        for (int queues = 4; queues <= 5; queues++)
            assertThat(world.ask(
                                    world.leader(),
                                    line,
                                    RequestCode.UPDATE_AND_CREATE_TOPIC,
                                    topic(queues, 6, "+message.type=FIFO").build())
                            .code())
                    .isZero();

        var route = world.ask(
                world.leader(),
                line,
                RequestCode.GET_ROUTEINFO_BY_TOPIC,
                Fields.of("topic", "T", "trijetOwnBrokers", "true"));
        assertThat(route.fields().get(QueueSet.ORIGINAL_FIELD)).isNull();
        assertThat(world.leader().broker().view().shards().getFirst().state().keyValues(FifoQueues.NAMESPACE))
                .isEmpty();
    }

    @Test
    void an_operators_list_of_ordered_queues_is_in_the_route_only_while_they_all_exist() {
        createEverywhere(2);
        ask(
                0,
                RequestCode.PUT_KV_CONFIG,
                Fields.of("namespace", Names.ORDERED_TOPICS_NAMESPACE, "key", "T", "value", "broker-a:2"));
        assertThat(TestClient.text(routeOf(0).body())).contains("broker-a:2");

        put(0, topic(1, 6, FIFO));

        assertThat(TestClient.text(routeOf(0).body())).contains("broker-a").doesNotContain("broker-a:2");
    }
}
