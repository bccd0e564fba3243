// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.cluster.config.NodeList;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.mode.ReplicationFactory;
import io.trijet.world.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Clusters with the most voters and the most broker names.
@Tag("long")
final class ClusterSizeTest {
    private static TestCluster started(ReplicationMode mode, int nodes, List<String> brokerNames) {
        var cluster = new TestCluster(mode, nodes, brokerNames, UnaryOperator.identity());
        cluster.opener = ReplicationFactory::open;
        cluster.start();
        cluster.pass(Duration.ofSeconds(5));
        return cluster;
    }

    private static NodeList listed(TestCluster cluster) {
        var members = new LinkedHashMap<NodeId, Address>();
        for (var node : cluster.nodes)
            members.put(
                    node.config.self(), new Address(node.config.own().broker().host(), 10_912));
        var known = cluster.node(0).broker().nodeList();
        return known.isAsFormed() ? NodeList.formed(members) : known;
    }

    private static Optional<String> rejection(TestCluster cluster, NodeList next) {
        var rejections = new ArrayList<Optional<String>>();
        cluster.node(0).broker().proposeNodes(next, outcome -> rejections.add(outcome.failureMessage()));
        cluster.until(() -> !rejections.isEmpty());
        return rejections.getFirst();
    }

    private static List<Long> terms(TestCluster cluster) {
        return cluster.node(0).view().shards().stream()
                .map(shard -> shard.replication().leadership().term())
                .toList();
    }

    /// Sends a message to each broker name. Every replica must then have this many.
    private static void sendToAll(TestCluster cluster, long total) {
        int shardCount = terms(cluster).size();
        for (int shard = 0; shard < shardCount; shard++) {
            var answer = new TestClient(cluster, cluster.node(0), shard).sendMessage("T", "m");
            assertThat(answer.code()).as(answer.remark()).isZero();
        }
        cluster.pass(Duration.ofSeconds(2));
        for (var node : cluster.nodes)
            assertThat(node.view().shards())
                    .hasSize(shardCount)
                    .allSatisfy(shard -> assertThat(shard.queues()).anyMatch(queue -> queue.maxOffset() == total));
    }

    @Test
    @Tag("limit:voters")
    void a_tenth_node_needs_a_replication_factor() {
        var cluster = started(ReplicationMode.RAFT, 9, List.of(TestCluster.SHARD));
        var terms = terms(cluster);
        sendToAll(cluster, 1);
        assertThat(cluster.node(0).shard().replication().voters().now()).hasSize(9);
        var tenth = new SimulatedNode(cluster.world, cluster.network, new NodeId("n9")).id();
        var voters = new TreeSet<>(listed(cluster).with(NodeList.Role.VOTER));
        voters.add(tenth);
        var ten =
                listed(cluster).after(voters, new TreeMap<>(Map.of(tenth, new Address("10.0.0.10", 10_912))), Set.of());

        assertThat(rejection(cluster, ten)).get().asString().contains("trijet node copies");

        sendToAll(cluster, 2);
        assertThat(terms(cluster)).isEqualTo(terms);
        assertThat(rejection(cluster, ten.withReplicationFactor(3, 1))).isEmpty();
        sendToAll(cluster, 3);
    }

    @ParameterizedTest
    @Tag("limit:nodes")
    @EnumSource(names = {"ASYNC", "SYNC"})
    void a_cluster_without_elections_has_nine_nodes(ReplicationMode mode) {
        sendToAll(started(mode, 9, List.of(TestCluster.SHARD)), 1);

        assertThatThrownBy(() -> new TestCluster(mode, 10)).hasMessageContaining("1 to 9, was 10");
    }

    @Test
    @Tag("limit:broker-names")
    void a_cluster_grows_to_18_broker_names() {
        var cluster = started(ReplicationMode.RAFT, 3, List.of(TestCluster.SHARD, "broker-b", "broker-c"));
        var added = IntStream.range(3, 18)
                .mapToObj(i -> "broker-" + (char) ('a' + i))
                .toList();
        assertThat(rejection(cluster, listed(cluster).withShards(added))).isEmpty();
        cluster.pass(Duration.ofSeconds(90));
        var terms = terms(cluster);
        sendToAll(cluster, 1);

        assertThat(rejection(cluster, listed(cluster).withShard("broker-s")))
                .contains("a cluster can have at most 18 broker names");

        sendToAll(cluster, 2);
        assertThat(terms(cluster)).hasSize(18).isEqualTo(terms);
    }
}
