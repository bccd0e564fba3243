// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.log.QueuePage;
import io.trijet.broker.log.QueuePage.Start;
import io.trijet.broker.log.QueuePageHandler;
import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeList;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.ConsoleRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.name.QuotaKind;
import io.trijet.replication.Leadership;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.ReplicationView;
import io.trijet.replication.mode.ReplicationFactory;
import io.trijet.storage.index.QueueKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Five nodes, of which three keep each broker name but the first.
final class CopiesTest {
    private static final List<String> NAMES = List.of("broker-a", "broker-b", "broker-c");
    private static final int SHARD = 1;

    private TestCluster cluster = cluster(5);

    private static TestCluster cluster(int nodes) {
        var cluster = new TestCluster(
                ReplicationMode.RAFT,
                nodes,
                NAMES,
                settings -> settings.with(settings.limits().with(Limit.REPAIR_AFTER, Duration.ofSeconds(5))));
        cluster.opener = ReplicationFactory::open;
        return cluster;
    }

    private List<TestCluster.Node> keeping() {
        return cluster.nodes.stream()
                .filter(node ->
                        node.broker != null && node.shard(SHARD).replication().end() > 0)
                .toList();
    }

    private void keepThreeCopies() {
        var members = new LinkedHashMap<NodeId, Address>();
        for (var node : cluster.nodes) {
            var clients = node.config.own().broker();
            members.put(node.config.self(), new Address(clients.host(), clients.port() + 1));
        }
        change(NodeList.formed(members)
                .after(members.keySet(), new TreeMap<>(), Set.of())
                .withReplicationFactor(3, 3));
        cluster.until(() -> keeping().size() == 3);
    }

    private NodeList listed() {
        return cluster.node(0).broker().nodeList();
    }

    private void change(NodeList list) {
        var rejections = new ArrayList<Optional<String>>();
        cluster.nodes.getFirst().broker().proposeNodes(list, outcome -> rejections.add(outcome.failureMessage()));
        cluster.until(() -> !rejections.isEmpty());
        assertThat(rejections.getFirst()).isEmpty();
        cluster.until(() -> listed().number() == list.number());
    }

    private Result heard(Consumer<Consumer<Result>> request) {
        var heard = new ArrayList<Result>();
        request.accept(heard::add);
        cluster.until(() -> !heard.isEmpty());
        return heard.getFirst();
    }

    private static List<String> bodies(ConsoleRequest.ReadQueue.Page page) {
        return page.messages().stream()
                .map(message -> TestClient.text(MessageCodec.body(message, 0)))
                .toList();
    }

    /// A node that has no replica of the shard, whose topic `T` has 100 messages. It forwards pulls.
    private TestCluster.Node nodeWithoutReplica() {
        cluster.start();
        var client = new TestClient(cluster, cluster.node(0), SHARD);
        for (int i = 0; i < 100; i++) client.sendMessage("T", "m" + i);
        var group = TestClient.bytes("{\"groupName\":\"g\"}");
        assertThat(client.ask(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Fields.NONE, group)
                        .code())
                .isZero();
        keepThreeCopies();
        cluster.pass(Duration.ofSeconds(5));
        return cluster.nodes.stream()
                .filter(node -> !keeping().contains(node))
                .findFirst()
                .orElseThrow();
    }

    private TestCluster.Node leader() {
        return keeping().stream().filter(node -> node.leads(SHARD)).findFirst().orElseThrow();
    }

    private static Fields pullThatCommits(long offset) {
        int flags = PullSysFlag.COMMIT_OFFSET | PullSysFlag.SUSPEND | PullSysFlag.SUBSCRIPTION;
        return ConsumerWorld.pull("g", "T", 0, offset, flags, 15_000, "*", 1);
    }

    private void assertThatThePullDoesNotUndoALaterCommit(TestClient consumer, int pull, Runnable release) {
        var progress = Fields.of("consumerGroup", "g", "topic", "T", "queueId", "0", "commitOffset", "70");
        var direct = new TestClient(cluster, leader(), SHARD);
        assertThat(direct.ask(RequestCode.UPDATE_CONSUMER_OFFSET, progress).code())
                .isZero();
        assertThat(consumer.isAnswered(pull)).isFalse();

        release.run();

        assertThat(consumer.await(pull).code()).isZero();
        assertThat(TestClient.field(direct.ask(RequestCode.QUERY_CONSUMER_OFFSET, progress), "offset"))
                .isEqualTo("70");
    }

    @Test
    void a_pull_that_a_quota_held_and_that_is_then_forwarded_does_not_move_the_group_back() {
        var consumer = new TestClient(cluster, nodeWithoutReplica(), SHARD);
        var quota = new SettingsChange(new TreeMap<>(Map.of(QuotaKind.MESSAGES_OUT.key(), "6/s")), List.of());
        var operator = new TestClient(cluster, cluster.node(0));
        assertThat(operator.ask(RequestCode.CHANGE_SETTINGS, Fields.of("scope", "topic:T"), quota.encode())
                        .code())
                .isZero();
        cluster.pass(Duration.ofSeconds(1));
        consumer.ask(RequestCode.PULL_MESSAGE, pullThatCommits(0));

        int held = consumer.send(RequestCode.PULL_MESSAGE, pullThatCommits(32));

        assertThatThePullDoesNotUndoALaterCommit(consumer, held, () -> {});
    }

    @Test
    void a_forwarded_pull_gets_a_raised_count_but_only_the_default_bytes() {
        var forwarded = new TestClient(cluster, nodeWithoutReplica(), SHARD);
        var direct = new TestClient(cluster, leader(), SHARD);
        for (int i = 0; i < 30; i++) direct.sendMessage("T", "x".repeat(20_000));
        // A quota wraps the client's connection, which must not hide its spare room.
        var quota = new SettingsChange(new TreeMap<>(Map.of(QuotaKind.MESSAGES_OUT.key(), "9000/s")), List.of());
        assertThat(new TestClient(cluster, cluster.node(0))
                        .ask(RequestCode.CHANGE_SETTINGS, Fields.of("scope", "topic:T"), quota.encode())
                        .code())
                .isZero();
        var raised = TestClient.bytes("max-pull-messages=1000\nmax-pull-bytes=1000000");
        assertThat(new TestClient(cluster, cluster.node(0))
                        .ask(RequestCode.UPDATE_BROKER_CONFIG, Fields.NONE, raised)
                        .code())
                .isZero();
        cluster.pass(Duration.ofSeconds(1));
        var pull = Fields.builder()
                .addAll(pullThatCommits(0))
                .add("maxMsgNums", 1000)
                .build();

        assertThat(ConsumerWorld.messages(direct.ask(RequestCode.PULL_MESSAGE, pull)))
                .hasSize(130);
        assertThat(ConsumerWorld.messages(forwarded.ask(RequestCode.PULL_MESSAGE, pull)))
                .hasSize(112);
    }

    @Test
    void a_pull_that_waited_for_the_leader_does_not_move_the_group_back() {
        var without = nodeWithoutReplica();
        var consumer = new TestClient(cluster, without, SHARD);
        consumer.ask(RequestCode.PULL_MESSAGE, pullThatCommits(0));
        var leader = leader().config.self();
        cluster.network.breakConnection(without.config.self(), leader);
        cluster.network.cut(without.config.self(), leader);
        cluster.pass(Duration.ofMillis(20));

        int parked = consumer.send(RequestCode.PULL_MESSAGE, pullThatCommits(32));

        assertThatThePullDoesNotUndoALaterCommit(consumer, parked, cluster.network::healAll);
    }

    @Test
    void a_node_without_a_replica_serves_operator_reads_but_does_not_respond_for_the_broker_name() {
        cluster.start();
        var client = new TestClient(cluster, cluster.node(0), SHARD);
        for (var body : List.of("first", "second", "third")) client.sendMessage("T", body);
        keepThreeCopies();
        cluster.until(() -> cluster.nodes.stream()
                        .filter(node ->
                                node.broker().keptElsewhere(NAMES.get(SHARD)).isEmpty())
                        .count()
                == 3);
        var without = cluster.nodes.stream()
                .filter(node -> !keeping().contains(node))
                .findFirst()
                .orElseThrow();
        var self = without.config.self();
        assertThat(without.broker().keptElsewhere(NAMES.get(SHARD))).hasSize(3).doesNotContain(self);

        var requests = without.broker().requests();
        var queue = new QueueKey("T", 0);
        for (var wanted : List.of(
                new QueuePage.Range(queue, new Start.Offset(1), false, 1),
                new QueuePage.Range(queue, new Start.Time(Long.MAX_VALUE), true, 2))) {
            var request = QueuePageHandler.request(wanted);
            var result = heard(reply -> requests.submit(
                    NAMES.get(SHARD), request, without.config.own().broker(), reply));
            var page = request.outcome(result).value().orElseThrow();
            assertThat(bodies(page)).isEqualTo(wanted.isBackwards() ? List.of("third", "second") : List.of("second"));
            assertThat(page.next()).isEqualTo(wanted.isBackwards() ? 1 : 2);
            assertThat(page.isAtEnd()).isFalse();
        }
        assertThat(heard(whenKnown ->
                        requests.submitTo(self, NAMES.get(SHARD), new AdminRequest.BrokerRuntimeInfo(), whenKnown)))
                .isInstanceOf(Result.Unknown.class);
    }

    @Test
    void replicas_of_an_absent_node_are_rebuilt_elsewhere_and_it_rejoins_when_it_returns() {
        cluster.start();
        keepThreeCopies();
        var dead = keeping().getFirst();
        dead.kill();
        cluster.until(() -> keeping().size() == 3);
        dead.start();
        cluster.until(() -> cluster.nodes
                .getLast()
                .broker()
                .nodeList()
                .with(NodeList.Role.VOTER)
                .contains(dead.config.self()));
        cluster.until(() -> keeping().size() == 3);
    }

    private static Fields pull(long offset) {
        return ConsumerWorld.pull("readers", "T", 0, offset, 6, 15_000, "*", 1);
    }

    @Test
    void a_leader_serves_until_the_node_that_replaces_it_has_the_log() {
        cluster = cluster(3);
        cluster.start();
        keepThreeCopies();
        int shard = 2;
        cluster.until(() -> cluster.node(2)
                        .broker()
                        .view()
                        .shards()
                        .get(shard)
                        .replication()
                        .leadership()
                instanceof Leadership.Leading);
        var neverStarted = new NodeId("n3");
        var coming = new TreeMap<>(Map.of(neverStarted, new Address("10.0.0.4", 10912)));
        change(listed().after(Set.of(new NodeId("n0"), new NodeId("n1"), neverStarted), coming, Set.of()));
        cluster.pass(Duration.ofSeconds(3));
        assertThat(cluster.node(2).leads(shard)).isTrue();
        assertThat(listed().hasReplica(shard, new NodeId("n2"))).isFalse();

        var client = new TestClient(cluster, cluster.node(2), shard);
        assertThat(client.sendMessage("T", "direct").code()).isZero();
        assertThat(new TestClient(cluster, cluster.node(0), shard)
                        .sendMessage("T", "forwarded")
                        .code())
                .isZero();
        assertThat(ConsumerWorld.bodies(client.ask(RequestCode.PULL_MESSAGE, pull(0))))
                .containsExactly("direct", "forwarded");
    }

    /// Its routes are up to 30 s old, and its producers use the same connection.
    @Test
    void a_consumer_at_a_node_without_a_replica_gets_messages_and_keeps_its_connection() {
        cluster.start();
        keepThreeCopies();
        var without = cluster.nodes.stream()
                .filter(node -> !keeping().contains(node))
                .findFirst()
                .orElseThrow();
        var client = new TestClient(cluster, without, SHARD);
        var bodies = List.of("a".repeat(20_000), "b".repeat(20_000));
        for (var body : bodies) assertThat(client.sendMessage("T", body).code()).isZero();
        assertThat(ConsumerWorld.bodies(client.ask(RequestCode.PULL_MESSAGE, pull(0))))
                .isEqualTo(bodies);
        assertThat(client.ask(RequestCode.PULL_MESSAGE, pull(2)).code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
        int waiting = client.send(RequestCode.PULL_MESSAGE, pull(2));
        client.sendMessage("T", "new");
        assertThat(ConsumerWorld.bodies(client.await(waiting))).containsExactly("new");
    }

    @Test
    @Tag("long")
    void a_node_removal_completes_by_itself_once_all_new_replicas_exist() {
        cluster.start();
        keepThreeCopies();
        var others = new ArrayList<>(cluster.nodes.subList(1, 5));
        var lacking = others.stream()
                .filter(node -> !keeping().contains(node))
                .findFirst()
                .orElseThrow();
        others.remove(lacking);
        var going = Set.of(others.get(0).config.self(), others.get(1).config.self());
        var staying = listed().with(NodeList.Role.VOTER);
        staying.removeAll(going);
        lacking.kill();
        change(listed().after(staying, new TreeMap<>(), Set.of()).withLeaving(going));
        cluster.pass(Duration.ofSeconds(200));
        assertThat(listed().with(NodeList.Role.LEAVING))
                .as("a node lacks a copy that it is to have")
                .isEqualTo(going);
        lacking.start();
        cluster.pass(Duration.ofSeconds(200));
        assertThat(listed().gone()).isEqualTo(going);
    }

    @Test
    void the_leader_shows_a_node_whose_replicas_were_rebuilt_elsewhere_as_a_learner() {
        cluster.start();
        keepThreeCopies();
        cluster.node(4).kill();
        cluster.until(() -> listed().with(NodeList.Role.AWAY).size() == 1);
        cluster.pass(Duration.ofSeconds(5));
        assertThat(cluster.node(0).shard(0).replication().replicas())
                .extracting(ReplicationView.ReplicaView::role)
                .containsExactly("leader", "follower", "follower", "follower", "learner");
    }

    /// The log does not reach it, as if it did not know the node that leads.
    @Test
    void a_node_that_was_away_learns_of_the_change_although_the_first_messages_are_lost() {
        var away = cluster.node(4);
        var lost = new TreeSet<String>();
        for (var node : cluster.nodes)
            node.surroundings =
                    LosingNetwork.where((to, channel) -> to.equals(away.config.self()) && lost.contains(channel));
        cluster.start();
        away.kill();
        keepThreeCopies();
        lost.addAll(List.of(NAMES.getFirst(), "cluster nodes"));
        away.start();
        cluster.pass(Duration.ofSeconds(2));
        assertThat(away.broker().nodeList().isAsFormed()).isTrue();
        lost.remove("cluster nodes");
        cluster.until(() -> away.broker().nodeList().equals(listed()));
    }
}
