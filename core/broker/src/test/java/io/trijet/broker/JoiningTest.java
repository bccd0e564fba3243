// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.NodeList;
import io.trijet.cluster.config.NodeList.Listed;
import io.trijet.cluster.config.NodeList.Role;
import io.trijet.controller.member.ClusterJoining;
import io.trijet.controller.member.JoinRequests;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.protocol.CallOutcome;
import io.trijet.protocol.CallOutcome.Applied;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.mode.ReplicationFactory;
import io.trijet.world.LinkQuality;
import io.trijet.world.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/// New nodes ask the members to take them in, whatever becomes of requests, answers and leaders.
final class JoiningTest {
    private static final String LANE = "joining";

    private TestCluster cluster = new TestCluster(ReplicationMode.RAFT, 3, UnaryOperator.identity());

    /// The cluster as one of its nodes knows it.
    private record Known(TestCluster cluster, TestCluster.Node node) implements JoinRequests.Cluster {
        @Override
        public NodeList nodes() {
            var list = node.broker().nodeList();
            if (!list.isAsFormed()) return list;
            var members = new LinkedHashMap<NodeId, Address>();
            for (var each : cluster.nodes)
                members.put(
                        each.config.self(),
                        new Address(each.config.own().broker().host(), 10_912));
            return NodeList.formed(members);
        }

        @Override
        public void change(NodeList next, Consumer<CallOutcome<Applied>> whenKnown) {
            node.broker().proposeNodes(next, whenKnown);
        }
    }

    private void start(int count) {
        if (count != 3) cluster = new TestCluster(ReplicationMode.RAFT, count, UnaryOperator.identity());
        cluster.opener = ReplicationFactory::open;
        cluster.start();
        cluster.nodes.forEach(this::admit);
    }

    private void admit(TestCluster.Node node) {
        var lane = node.machine.lane(LANE);
        lane.run(() -> new JoinRequests(
                        new Known(cluster, node),
                        node.broker().config(),
                        node.broker().disks(),
                        node.machine.environment(),
                        lane)
                .start());
    }

    private ClusterJoining ask(int number) {
        return start(number, Optional.of(address(number)), 1L << 30);
    }

    private static Address address(int number) {
        return new Address("10.0.0." + (number + 1), 10_912);
    }

    private ClusterJoining start(int number, Optional<Address> own, long diskBytes) {
        var id = new NodeId("n" + number);
        var machine = new SimulatedNode(cluster.world, cluster.network, id);
        machine.disk().capacity(diskBytes);
        var environment = machine.start();
        var lane = machine.lane(LANE);
        var others = cluster.nodes.stream().map(node -> node.config.self()).toList();
        var joining = new ClusterJoining(others, own, environment, lane);
        lane.run(joining::start);
        return joining;
    }

    private List<String> voters(int node) {
        return cluster.node(node).broker().nodeList().with(Role.VOTER).stream()
                .map(NodeId::name)
                .toList();
    }

    private int leader() {
        for (int node = 0; node < 3; node++)
            if (cluster.node(node).broker != null && cluster.node(node).leads(0)) return node;
        return -1;
    }

    @Test
    void two_nodes_that_join_at_once_are_listed_once_each_despite_message_loss_and_duplicates() {
        start(3);
        cluster.network.quality(
                LinkQuality.PERFECT.withLoss(0.3).withRepeat(0.3).withReorder(0.3));
        ask(3);
        ask(4);
        cluster.until(() -> voters(0).size() == 5);
        cluster.pass(Duration.ofSeconds(10));
        assertThat(cluster.node(0).broker().nodeList().nodes())
                .extracting(Listed::node)
                .extracting(NodeId::name)
                .containsExactlyInAnyOrder("n0", "n1", "n2", "n3", "n4");
        assertThat(cluster.node(0).broker().nodeList().placement().replicationFactor())
                .isEqualTo(3);
    }

    @Test
    void a_join_completes_although_the_leader_dies_meanwhile() {
        start(3);
        int leader = leader();
        var joining = ask(3);
        cluster.pass(Duration.ofMillis(1));
        cluster.node(leader).kill();
        int left = (leader + 1) % 3;
        cluster.until(() -> voters(left).contains("n3"));
        cluster.until(() -> joining.waitsFor().isEmpty());
    }

    @Test
    void a_node_that_joins_a_single_node_waits_for_a_third_and_both_join_in_one_step() {
        start(1);
        var first = ask(1);
        cluster.until(() -> first.waitsFor().isPresent());
        cluster.until(() -> first.waitsFor().orElse("").contains("two voters tolerate no failure"));
        cluster.pass(Duration.ofSeconds(5));
        assertThat(cluster.node(0).broker().nodeList().isAsFormed()).isTrue();
        ask(2);
        cluster.until(() -> voters(0).equals(List.of("n0", "n1", "n2")));
        assertThat(cluster.node(0).broker().nodeList().number())
                .as("in one step")
                .isOne();
    }

    @Test
    void a_joining_node_reports_that_no_member_responds_and_joins_once_they_run() {
        var joining = ask(3);
        cluster.until(() -> joining.waitsFor().orElse("").contains("none of [n0, n1, n2] responds"));
        start(3);
        cluster.until(() -> joining.waitsFor().isEmpty());
        assertThat(voters(0)).contains("n3");
    }

    @Test
    void a_removed_node_is_told_how_an_operator_can_add_it_again() {
        start(3);
        var first = ask(3);
        cluster.until(() -> voters(0).contains("n3"));
        cluster.until(() -> first.waitsFor().isEmpty());
        change(cluster.node(0).broker().nodeList().with(new NodeId("n3"), Role.LEARNER));
        var now = cluster.node(0).broker().nodeList();
        change(now.after(now.with(Role.VOTER), new TreeMap<>(), Set.of(new NodeId("n3"))));
        cluster.until(() -> first.waitsFor().orElse("").contains("trijet node add n3@10.0.0.4:10912"));
    }

    private void startWithTwoMegabytes() {
        start(3);
        var client = new TestClient(cluster, cluster.node(leader()));
        for (int i = 0; i < 20; i++)
            assertThat(client.sendMessage("T", "m".repeat(100_000)).code()).isZero();
        cluster.pass(Duration.ofSeconds(2));
    }

    @Test
    void a_joining_node_with_too_small_a_disk_is_rejected_with_the_reason() {
        startWithTwoMegabytes();
        var small = start(3, Optional.of(address(3)), 2_000_000);
        cluster.pass(Duration.ofSeconds(5));
        assertThat(small.waitsFor().orElseThrow()).contains("n3 must copy 2.0 MiB but has space for only 1.6 MiB");
        assertThat(cluster.node(0).broker().nodeList().isAsFormed()).isTrue();
    }

    @Test
    void a_node_that_waits_for_an_operator_does_not_join_and_is_rejected_if_its_disk_is_too_small() {
        startWithTwoMegabytes();
        start(3, Optional.empty(), 2_000_000);
        start(4, Optional.empty(), 3_000_000);
        cluster.pass(Duration.ofSeconds(5));
        assertThat(rejection(with(3)).orElseThrow()).startsWith("n3 must copy 2.0 MiB but has space for only 1.6 MiB");
        assertThat(cluster.node(0).broker().nodeList().isAsFormed()).isTrue();
        change(with(4));
    }

    private NodeList with(int number) {
        var before = new Known(cluster, cluster.node(0)).nodes();
        var coming = new TreeMap<>(Map.of(new NodeId("n" + number), address(number)));
        var voters = before.with(Role.VOTER);
        voters.addAll(coming.keySet());
        return before.after(voters, coming, Set.of());
    }

    private Optional<String> rejection(NodeList next) {
        var rejections = new ArrayList<Optional<String>>();
        cluster.node(0).broker().proposeNodes(next, outcome -> rejections.add(outcome.failureMessage()));
        cluster.until(() -> !rejections.isEmpty());
        return rejections.getFirst();
    }

    /// Returns once node 0 goes by it.
    private void change(NodeList next) {
        assertThat(rejection(next)).isEmpty();
        cluster.until(() -> cluster.node(0).broker().nodeList().equals(next));
    }

    @Test
    void a_node_that_cancelled_its_join_is_not_added() {
        var joining = ask(3);
        cluster.pass(Duration.ofSeconds(2));

        joining.stop();
        start(3);
        cluster.pass(Duration.ofSeconds(10));

        assertThat(joining.waitsFor()).isEmpty();
        assertThat(voters(0)).doesNotContain("n3");
    }
}
