// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.NameServerSettings;
import io.trijet.cluster.config.NodeList;
import io.trijet.cluster.config.PublicAddress;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.TopicRoute;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.mode.ReplicationFactory;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Remoting clients of five nodes behind a load balancer. All nodes vote in the first shard, and three in the second.
/// Two of these three form the minority, which has the second shard's quorum.
final class StrandedClientsTest {
    private static final List<Integer> PORTS = List.of(10_911, 11_011);
    private static final Duration SETTLED = Duration.ofSeconds(6);

    private record Sides(TestCluster cluster, List<TestCluster.Node> minority, List<TestCluster.Node> majority) {
        void split() {
            for (var one : minority)
                for (var other : majority) cluster.network.cut(one.config.self(), other.config.self());
        }

        List<TestClient> consumers(List<TestCluster.Node> nodes, int shard) {
            int flags = PullSysFlag.SUSPEND | PullSysFlag.SUBSCRIPTION;
            var clients = nodes.stream()
                    .map(node -> new TestClient(cluster, node, shard))
                    .toList();
            for (var client : clients)
                client.send(RequestCode.PULL_MESSAGE, ConsumerWorld.pull("g", "T", 0, 1, flags, 15_000, "*", 1));
            // A forwarded pull has ended by then, so that it cannot close its connection by timing out.
            cluster.pass(Duration.ofSeconds(2));
            return clients;
        }

        /// Sets the topic's retention on the second shard, through the majority.
        void retainHours(int hours) {
            var fields = Fields.builder()
                    .add("topic", "T")
                    .add("defaultTopic", "TBW102")
                    .add("readQueueNums", 4)
                    .add("writeQueueNums", 4)
                    .add("perm", 6)
                    .add("topicFilterType", "SINGLE_TAG")
                    .add("attributes", "+reserve.time=" + hours)
                    .build();
            var answer =
                    new TestClient(cluster, majority.getFirst(), 1).ask(RequestCode.UPDATE_AND_CREATE_TOPIC, fields);
            assertThat(answer.code()).as(answer.remark()).isZero();
        }

        long minOffsetAfter(Duration time) {
            for (var node : cluster.nodes) node.machine.clock().jumpWall(time.toMillis());
            cluster.pass(Duration.ofSeconds(30));
            var queue = Fields.of("topic", "T", "queueId", "0");
            var answer = new TestClient(cluster, minority.getFirst(), 1).ask(RequestCode.GET_MIN_OFFSET, queue);
            return ConsumerWorld.number(answer, "offset");
        }
    }

    private static Sides start() {
        var address = Optional.of(new PublicAddress("mq.example.com", Optional.empty(), PORTS));
        var cluster = new TestCluster(
                ReplicationMode.RAFT,
                5,
                List.of("broker-a", "broker-b"),
                settings -> settings.with(new NameServerSettings(false, "", address)));
        cluster.opener = ReplicationFactory::open;
        cluster.start();
        for (int shard = 0; shard < 2; shard++) {
            var client = new TestClient(cluster, cluster.node(0), shard);
            client.sendMessage("T", "first");
            client.ask(
                    RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                    Fields.NONE,
                    TestClient.bytes("{\"groupName\":\"g\"}"));
        }
        var voters = keepThreeReplicas(cluster).votersOf(1);
        var minority = cluster.nodes.stream()
                .filter(node -> voters.contains(node.config.self()))
                .limit(2)
                .toList();
        return new Sides(
                cluster,
                minority,
                cluster.nodes.stream().filter(node -> !minority.contains(node)).toList());
    }

    private static NodeList keepThreeReplicas(TestCluster cluster) {
        var members = new LinkedHashMap<NodeId, Address>();
        for (var node : cluster.nodes)
            members.put(
                    node.config.self(), new Address(node.config.own().broker().host(), 10_912));
        var list = NodeList.formed(members)
                .after(members.keySet(), new TreeMap<>(), Set.of())
                .withReplicationFactor(3, 2);
        cluster.node(0)
                .broker()
                .proposeNodes(
                        list, outcome -> assertThat(outcome.failureMessage()).isEmpty());
        cluster.pass(Duration.ofSeconds(15));
        return list;
    }

    @Test
    void each_side_of_a_split_serves_its_shard_and_disconnects_the_consumers_of_the_other() {
        var sides = start();
        var served = List.of(sides.consumers(sides.majority, 0), sides.consumers(sides.minority, 1));
        var stranded = List.of(sides.consumers(sides.minority, 0), sides.consumers(sides.majority, 1));

        sides.split();
        sides.cluster.pass(SETTLED);

        assertThat(stranded.stream().flatMap(List::stream)).allMatch(client -> client.isClosed);
        assertThat(served.stream().flatMap(List::stream)).allSatisfy(client -> {
            assertThat(client.sendMessage("T", "served").code()).isZero();
            var route = client.ask(RequestCode.GET_ROUTEINFO_BY_TOPIC, Fields.of("topic", "T"));
            assertThat(TopicRoute.fromJson(Json.read(route.body())).brokers())
                    .map(broker -> broker.addresses().get(0L))
                    .containsExactly("mq.example.com:10911", "mq.example.com:11011");
        });
    }

    @Test
    void a_side_without_the_first_shard_expires_nothing_by_an_outdated_retention() {
        var sides = start();
        sides.retainHours(1);
        assertThat(sides.minOffsetAfter(Duration.ofMinutes(58))).isZero();
        assertThat(sides.minority).anyMatch(node -> node.leads(1));
        sides.split();
        sides.cluster.pass(SETTLED);

        sides.retainHours(2);
        sides.cluster.pass(Duration.ofMinutes(1));

        assertThat(sides.minOffsetAfter(Duration.ZERO)).as("during the split").isZero();
        sides.cluster.network.healAll();
        assertThat(sides.minOffsetAfter(Duration.ZERO)).as("after the split").isZero();
        assertThat(sides.minOffsetAfter(Duration.ofHours(2)))
                .as("after the new retention")
                .isOne();
    }

    @Test
    void a_node_without_a_replica_disconnects_the_consumers_of_a_leader_that_has_stepped_down() {
        var cluster = start().cluster;
        var voters = cluster.node(0).broker().nodeList().votersOf(1);
        var followers = cluster.nodes.stream()
                .filter(node -> voters.contains(node.config.self()) && !node.leads(1))
                .toList();
        var sides = new Sides(
                cluster,
                followers,
                cluster.nodes.stream().filter(node -> !followers.contains(node)).toList());
        var stranded = sides.consumers(sides.majority, 1);

        sides.split();
        cluster.pass(SETTLED);

        assertThat(stranded).hasSize(3).allMatch(client -> client.isClosed);
        assertThat(sides.majority)
                .as("none is better than another")
                .allMatch(node -> node.broker().health().clients().isUp());
    }

    @Test
    void a_side_that_only_hears_a_leader_disconnects_its_consumers() {
        var sides = start();
        var leader = sides.cluster.nodes.stream()
                .filter(node -> node.leads(0))
                .findFirst()
                .orElseThrow();
        assertThat(sides.majority).contains(leader);
        var stranded = sides.consumers(sides.minority, 0);
        for (var from : sides.minority)
            for (var to : sides.majority) sides.cluster.network.cutOneWay(from.config.self(), to.config.self());
        sides.cluster.pass(SETTLED);
        assertThat(stranded).allMatch(client -> client.isClosed);
    }

    @Test
    void a_one_way_producer_that_arrives_on_the_wrong_side_is_disconnected_after_a_grace_period() {
        var sides = start();
        sides.split();
        sides.cluster.pass(SETTLED);
        var producer = new TestClient(sides.cluster, sides.majority.getLast(), 1);

        producer.send(
                RequestCode.SEND_MESSAGE_V2,
                TestClient.sendFields("T", 0, MessageProperties.NONE),
                TestClient.bytes("m"),
                Frame.ONE_WAY);

        sides.cluster.pass(Duration.ofMillis(400));
        assertThat(producer.isClosed).isFalse();
        sides.cluster.pass(Duration.ofMillis(400));
        assertThat(producer.isClosed).isTrue();
        assertThat(sides.majority.getLast().count(BrokerMetric.CLIENTS_STRANDED))
                .isOne();
    }

    @Test
    void two_dead_nodes_cost_tools_and_the_clients_of_the_healthy_shard_nothing() {
        var sides = start();
        var consumers = sides.consumers(sides.majority, 0);
        var tool = new TestClient(sides.cluster, sides.majority.getFirst(), 1);
        tool.ask(RequestCode.GET_BROKER_RUNTIME_INFO, Fields.NONE);

        sides.minority.forEach(TestCluster.Node::kill);
        sides.cluster.pass(SETTLED);

        assertThat(consumers).noneMatch(client -> client.isClosed);
        assertThat(tool.isClosed).isFalse();
        assertThat(sides.majority)
                .allMatch(node -> node.broker().health().clients().isUp());
    }

    @Test
    void nodes_that_restart_while_a_shard_has_no_quorum_accept_clients() {
        var sides = start();
        sides.cluster.nodes.forEach(TestCluster.Node::kill);

        sides.majority.forEach(TestCluster.Node::start);
        sides.cluster.pass(SETTLED);

        assertThat(sides.majority)
                .allMatch(node -> node.broker().health().clients().isUp());
    }
}
