// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.admission.HealthChecks.Verdict;
import io.trijet.broker.node.ReplicaProbe;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.NodeList;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.replication.ReplicationConfig;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.mode.ReplicationFactory;
import io.trijet.storage.Retention;
import io.trijet.storage.index.IndexConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/// A running node gains a replica whose log retention has cut, and needs seconds to copy and index it. After a removal
/// or a repair, that can happen to all nodes at once.
final class GainedReplicaTest {
    private static final List<String> NAMES = List.of("broker-a", "broker-b");
    private static final int SHARD = 1;
    private static final int BODY_BYTES = 1 << 10;
    private static final int MESSAGES = 7 << 10;

    private final TestCluster cluster =
            new TestCluster(ReplicationMode.RAFT, 4, NAMES, GainedReplicaTest::keepingLittle);
    private final TestCluster.Node node;

    GainedReplicaTest() {
        cluster.opener = ReplicationFactory::open;
        cluster.start();
        var members = new LinkedHashMap<NodeId, Address>();
        for (var each : cluster.nodes)
            members.put(
                    each.config.self(), new Address(each.config.own().broker().host(), 10912));
        setReplicationFactor(NodeList.formed(members), 3);
        var listed = cluster.node(0).broker().nodeList();
        node = cluster.nodes.stream()
                .filter(each -> !listed.hasReplica(SHARD, each.config.self()))
                .findFirst()
                .orElseThrow();
        cluster.until(() -> positions(node).end() == 0);
        fillLog();
        restartWithSlowReads();
    }

    private static NodeConfig.Settings keepingLittle(NodeConfig.Settings settings) {
        var usual = settings.replication();
        var limits = new ReplicationConfig.Limits(1 << 20, 1 << 20, 1 << 24);
        return settings.with(new IndexConfig(100, 1 << 20))
                .with(new Retention.Limits(Duration.ofHours(1), 5 << 20, 85, 95))
                .with(new ReplicationConfig(usual.flush(), usual.pace(), usual.shipping(), limits, usual.elections()));
    }

    private static NodeList withFactor(NodeList before, int factor) {
        var members = new HashSet<>(before.with(NodeList.Role.VOTER));
        return before.after(members, new TreeMap<>(), Set.of()).withReplicationFactor(factor, NAMES.size());
    }

    private void setReplicationFactor(NodeList before, int factor) {
        var list = withFactor(before, factor);
        var rejections = new ArrayList<Optional<String>>();
        cluster.node(0).broker().proposeNodes(list, outcome -> rejections.add(outcome.failureMessage()));
        cluster.until(() -> !rejections.isEmpty());
        assertThat(rejections.getFirst()).isEmpty();
        cluster.until(() -> cluster.node(0).broker().nodeList().number() == list.number());
    }

    private void fillLog() {
        var client = new TestClient(cluster, node, SHARD);
        client.sendMessage("T", "first");
        for (int i = 0; i < MESSAGES; i++)
            client.await(client.sendMessage("T", 0, "x".repeat(BODY_BYTES), MessageProperties.NONE));
        client.await(client.sendMessage("T", 1, "last", MessageProperties.NONE));
        cluster.until(() -> cluster.nodes.stream()
                .allMatch(each -> each == node || positions(each).start() > 0));
    }

    private void restartWithSlowReads() {
        node.kill();
        node.machine.tuning(
                tunable -> tunable.name().matches("Indexer.*STEP_BYTES") ? 4 * BODY_BYTES : tunable.standard());
        node.start();
        cluster.until(() -> node.broker().health().service().isUp());
        node.machine.disk().readTakes(2_500_000);
        cluster.pass(Duration.ofSeconds(3));
    }

    private static ReplicaProbe.Positions positions(TestCluster.Node node) {
        var name = NAMES.get(SHARD);
        return node.machine.lane(name).read(node.broker().probe(name).orElseThrow()::positions);
    }

    /// Returns what the health checks have answered until the node's replica is in that state.
    private Set<Verdict> verdictsUntil(Predicate<ReplicaProbe.Positions> isReached) {
        var verdicts = new HashSet<Verdict>();
        cluster.until(() -> {
            verdicts.add(node.broker().health().admission());
            verdicts.add(node.broker().health().service());
            return isReached.test(positions(node));
        });
        return verdicts;
    }

    private static boolean isIndexing(ReplicaProbe.Positions replica) {
        return replica.start() > 0 && replica.safeEnd() - replica.indexedEnd() > 2 << 20;
    }

    @Test
    void load_balancers_keep_the_node() {
        setReplicationFactor(cluster.node(0).broker().nodeList(), 0);

        assertThat(verdictsUntil(GainedReplicaTest::isIndexing)).containsExactly(Verdict.UP);
        assertThat(verdictsUntil(replica -> replica.indexedEnd() == replica.end()))
                .containsExactly(Verdict.UP);
    }

    @Test
    void operators_queries_use_the_replica_only_once_it_is_indexed() {
        setReplicationFactor(cluster.node(0).broker().nodeList(), 0);
        cluster.until(() -> isIndexing(positions(node)));

        assertThat(node.broker().canQueryLocally(NAMES.get(SHARD))).isFalse();
        cluster.until(() -> node.broker().canQueryLocally(NAMES.get(SHARD)));
        assertThat(positions(node).indexedEnd()).isEqualTo(positions(node).safeEnd());
    }

    @Test
    void pulls_are_served_by_the_leader_while_a_new_replica_is_indexing() {
        setReplicationFactor(cluster.node(0).broker().nodeList(), 0);
        cluster.until(() -> isIndexing(positions(node)));

        var pull = ConsumerWorld.pull("readers", "T", 1, 0, 6, 15_000, "*", 1);
        var response = new TestClient(cluster, node, SHARD).ask(RequestCode.PULL_MESSAGE, pull);

        assertThat(ConsumerWorld.bodies(response)).contains("last");
        assertThat(isIndexing(positions(node))).isTrue();
    }

    @Test
    void a_pull_that_arrives_before_the_copy_begins_goes_to_the_leader() {
        var client = new TestClient(cluster, node, SHARD);
        var pull = ConsumerWorld.pull("readers", "T", 1, 1, 6, 15_000, "*", 1);
        cluster.node(0)
                .broker()
                .proposeNodes(withFactor(cluster.node(0).broker().nodeList(), 0), _ -> {});
        cluster.until(() -> node.broker().nodeList().hasReplica(SHARD, node.config.self()));

        assertThat(pullUntilSent(client, pull, client.send(RequestCode.PULL_MESSAGE, pull)))
                .contains("next");
    }

    @Test
    void a_pull_that_waits_on_a_replica_which_moves_away_goes_to_the_leader() {
        setReplicationFactor(cluster.node(0).broker().nodeList(), 0);
        cluster.until(() -> positions(node).start() > 0 && node.broker().canQueryLocally(NAMES.get(SHARD)));
        cluster.pass(Duration.ofSeconds(5));
        var clients = cluster.nodes.stream()
                .map(each -> new TestClient(cluster, each, SHARD))
                .toList();
        var pull = ConsumerWorld.pull("readers", "T", 1, 1, 6, 15_000, "*", 1);
        var waiting = clients.stream()
                .map(client -> client.send(RequestCode.PULL_MESSAGE, pull))
                .toList();
        cluster.pass(Duration.ofMillis(100));

        setReplicationFactor(cluster.node(0).broker().nodeList(), 3);
        var loser = cluster.nodes.stream()
                .filter(each -> !cluster.node(0).broker().nodeList().hasReplica(SHARD, each.config.self()))
                .findFirst()
                .orElseThrow();
        cluster.until(() -> positions(loser).end() == 0);

        int index = cluster.nodes.indexOf(loser);
        assertThat(pullUntilSent(clients.get(index), pull, waiting.get(index))).contains("next");
    }

    /// Sends a message, and returns what a consumer has 2 s later that repeats its waiting pull after each response.
    private List<String> pullUntilSent(TestClient client, Fields pull, int waiting) {
        client.await(client.sendMessage("T", 1, "next", MessageProperties.NONE));
        int number = waiting;
        for (int step = 0; step < 20; step++) {
            cluster.pass(Duration.ofMillis(100));
            if (!client.isAnswered(number)) continue;
            if (client.answer(number).code() == ResponseCode.SUCCESS)
                return ConsumerWorld.bodies(client.answer(number));
            number = client.send(RequestCode.PULL_MESSAGE, pull);
        }
        return List.of();
    }
}
