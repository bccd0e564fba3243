// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.NameServerSettings;
import io.trijet.cluster.config.PublicAddress;
import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ClusterInfo;
import io.trijet.protocol.body.ConsumeFrom;
import io.trijet.protocol.body.ConsumeType;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.TopicRoute;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.message.WireHost;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.mode.ReplicationFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The default cluster behind a load balancer.
final class OneAddressTest {
    private static final List<String> NAMES = List.of("broker-a", "broker-b", "broker-c");
    private static final PublicAddress ADDRESS =
            new PublicAddress("mq.example.com", Optional.of("10.0.0.99"), List.of(30_001, 30_101, 30_201));

    private final TestCluster cluster = new TestCluster(
            ReplicationMode.RAFT,
            3,
            NAMES,
            settings -> settings.with(new NameServerSettings(false, "", Optional.of(ADDRESS))));
    private final List<Boolean> steppedDown = new ArrayList<>();

    @BeforeEach
    void start() {
        cluster.opener = ReplicationFactory::open;
        cluster.start();
        cluster.until(() -> IntStream.range(0, 3)
                .allMatch(number -> cluster.node(number)
                        .broker()
                        .parts()
                        .routes()
                        .leads()
                        .of(number)
                        .isHere()));
        client(0, 0).sendMessage("T", "first");
        cluster.pass(Duration.ofSeconds(1));
    }

    private TestClient client(int node, int shard) {
        return new TestClient(cluster, cluster.node(node), shard);
    }

    private TestClient producer(int node, int shard) {
        var client = client(node, shard);
        assertThat(heartbeat(client)).isZero();
        return client;
    }

    private static int heartbeat(TestClient client) {
        return client.ask(
                        RequestCode.HEART_BEAT,
                        Fields.NONE,
                        new Heartbeat("c1", List.of("shop"), List.of(), 0, false).encode())
                .code();
    }

    private List<String> addresses(int node) {
        var route = client(node, 0).ask(RequestCode.GET_ROUTEINFO_BY_TOPIC, Fields.of("topic", "TBW102"));
        return TopicRoute.fromJson(Json.read(route.body())).brokers().stream()
                .map(broker -> broker.addresses().toString())
                .toList();
    }

    private void stepDown(int node) {
        cluster.node(node).broker().stepDown(Duration.ofSeconds(35), steppedDown::add);
        cluster.pass(Duration.ofSeconds(3));
    }

    @Test
    void routes_contain_only_the_public_address_whichever_node_leads() {
        var expected = List.of("{0=mq.example.com:30001}", "{0=mq.example.com:30101}", "{0=mq.example.com:30201}");
        assertThat(addresses(2)).isEqualTo(expected);

        cluster.node(0).kill();
        assertThat(addresses(2)).isEqualTo(expected);
    }

    @Test
    void a_consumer_that_was_sent_away_leaves_its_group_when_it_unregisters_on_its_new_connection() {
        var consumer = new ConsumerRegistration(
                "g",
                ConsumeType.CONSUME_PASSIVELY,
                MessageModel.CLUSTERING,
                ConsumeFrom.CONSUME_FROM_LAST_OFFSET,
                List.of());
        var heartbeat = new Heartbeat("c1", List.of(), List.of(consumer), 0, false).encode();
        var old = client(1, 0);
        old.ask(RequestCode.HEART_BEAT, Fields.NONE, heartbeat);
        cluster.pass(Duration.ofSeconds(30));
        assertThat(old.ask(RequestCode.HEART_BEAT, Fields.NONE, heartbeat).code())
                .isEqualTo(ResponseCode.GO_AWAY);
        var current = client(0, 0);
        current.ask(RequestCode.HEART_BEAT, Fields.NONE, heartbeat);
        cluster.pass(Duration.ofSeconds(2));
        var group = Fields.of("consumerGroup", "g");
        assertThat(current.ask(RequestCode.GET_CONSUMER_CONNECTION_LIST, group).code())
                .isZero();

        current.ask(RequestCode.UNREGISTER_CLIENT, Fields.of("clientID", "c1", "consumerGroup", "g"));

        assertThat(current.ask(RequestCode.GET_CONSUMER_CONNECTION_LIST, group).code())
                .isEqualTo(ResponseCode.CONSUMER_NOT_ONLINE);
    }

    @Test
    void our_tools_can_still_request_the_node_addresses() {
        var info = client(0, 0).ask(RequestCode.GET_BROKER_CLUSTER_INFO, Fields.of("trijetNodes", "true"));

        assertThat(ClusterInfo.fromJson(Json.read(info.body()))
                        .ownBrokers()
                        .getFirst()
                        .addresses()
                        .values())
                .containsExactly("10.0.0.1:10911", "10.0.0.2:10911", "10.0.0.3:10911");
    }

    @Test
    void message_ids_contain_the_public_address() {
        var sent = client(2, 1).sendMessage("T", "body");

        assertThat(MessageId.parse(TestClient.field(sent, "msgId")).storeHost())
                .isEqualTo(WireHost.of(new Address("10.0.0.99", 30_101)));
    }

    @Test
    void a_client_of_a_follower_is_redirected_on_a_heartbeat_and_never_on_a_send() {
        var atFollower = producer(1, 0);
        var atLeader = producer(0, 0);
        cluster.pass(Duration.ofSeconds(29));

        assertThat(atFollower.sendMessage("T", "forwarded").code()).isZero();
        assertThat(heartbeat(atFollower)).isEqualTo(ResponseCode.GO_AWAY);
        assertThat(heartbeat(atLeader)).isZero();
        assertThat(cluster.node(1).count(BrokerMetric.CLIENTS_MOVED)).isOne();
    }

    @Test
    void a_stopping_node_redirects_its_clients_without_storing_their_sends_and_then_stops_early() {
        var client = producer(0, 0);
        stepDown(0);
        assertThat(steppedDown).isEmpty();
        long before = Long.parseLong(TestClient.field(client(1, 0).sendMessage("T", "before"), "queueOffset"));

        assertThat(client.sendMessage("T", "moved").code()).isEqualTo(ResponseCode.GO_AWAY);
        assertThat(TestClient.field(client(1, 0).sendMessage("T", "moved"), "queueOffset"))
                .isEqualTo(Long.toString(before + 1));
        cluster.pass(Duration.ofSeconds(2));
        assertThat(steppedDown).containsExactly(true);
    }

    /// The client ignores the end of a connection that it has left, so such a pull would outlast this node.
    @Test
    void a_long_poll_ends_when_its_client_is_redirected() {
        var client = producer(1, 0);
        client.ask(
                RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                Fields.NONE,
                TestClient.bytes("{\"groupName\":\"g\"}"));
        cluster.pass(Duration.ofSeconds(21));
        var pull = ConsumerWorld.pull("g", "T", 0, 1, PullSysFlag.SUSPEND | PullSysFlag.SUBSCRIPTION, 15_000, "*", 1);
        int waiting = client.send(RequestCode.PULL_MESSAGE, pull);
        cluster.pass(Duration.ofSeconds(1));
        assertThat(client.isAnswered(waiting)).isFalse();

        assertThat(heartbeat(client)).isEqualTo(ResponseCode.GO_AWAY);
        int late = client.send(RequestCode.PULL_MESSAGE, pull);
        cluster.pass(Duration.ofMillis(50));

        assertThat(client.answer(waiting).code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
        assertThat(client.answer(late).code()).isEqualTo(ResponseCode.GO_AWAY);
        assertThat(cluster.node(1).count(BrokerMetric.CLIENTS_MOVED)).isOne();
    }

    /// A second such answer would fail the request.
    @Test
    void a_client_that_reconnects_to_a_stopping_node_is_served() {
        stepDown(0);

        assertThat(producer(0, 0).sendMessage("T", "back").code()).isZero();
    }

    @Test
    void tools_and_older_clients_are_not_redirected() {
        var tool = client(0, 0);
        var old = client(0, 0);
        old.version = 475;
        heartbeat(old);
        stepDown(0);

        assertThat(tool.sendMessage("T", "served").code()).isZero();
        assertThat(old.sendMessage("T", "served").code()).isZero();
    }

    @Test
    void a_redirected_connection_is_closed_when_idle_but_not_while_it_is_used() {
        var left = producer(1, 0);
        var stayed = producer(2, 0);
        cluster.pass(Duration.ofSeconds(21));
        assertThat(List.of(heartbeat(left), heartbeat(stayed))).containsOnly(ResponseCode.GO_AWAY);
        cluster.pass(Duration.ofSeconds(5));
        stayed.sendMessage("T", "it could not connect again");
        cluster.pass(Duration.ofSeconds(29));
        assertThat(left.isClosed).isFalse();
        cluster.pass(Duration.ofSeconds(15));

        assertThat(left.isClosed).isTrue();
        assertThat(stayed.isClosed).isFalse();
    }
}
