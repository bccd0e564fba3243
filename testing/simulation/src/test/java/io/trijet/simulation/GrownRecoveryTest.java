// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.BrokerNode;
import io.trijet.cluster.config.NodeList;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.replication.RecoveryOutcome;
import io.trijet.replication.RecoveryRequest;
import io.trijet.replication.ReplicationView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A cluster that has grown to five nodes with three copies of each broker name loses two of them for good.
final class GrownRecoveryTest {
    private final Scene scene = Scene.growing(5);
    private final SimulatedCluster cluster = scene.cluster();

    private NodeList list() {
        return cluster.members().stream()
                .flatMap(member -> member.broker().stream())
                .map(BrokerNode::nodeList)
                .max(Comparator.comparingInt(NodeList::number))
                .orElseThrow();
    }

    private boolean isFulfilled() {
        return IntStream.range(0, 3).allMatch(number -> {
            var shard = cluster.shards().get(number);
            return cluster.leader(shard)
                    .flatMap(leader -> SimulatedCluster.shard(leader, shard))
                    .filter(view -> view.replication()
                            .voters()
                            .equals(new ReplicationView.VotersView(list().votersOf(number), Set.of())))
                    .isPresent();
        });
    }

    private void change(NodeList next) {
        var rejections = new ArrayList<Optional<String>>();
        scene.leader().broker().orElseThrow().proposeNodes(next, outcome -> rejections.add(outcome.failureMessage()));
        scene.until("the list is logged", () -> !rejections.isEmpty());
        assertThat(rejections).containsExactly(Optional.empty());
    }

    private void grow() {
        var coming = new TreeMap<NodeId, Address>();
        for (var member : cluster.members().subList(1, 5)) coming.put(member.id(), member.memberAddress());
        var all = cluster.members().stream().map(SimulatedMember::id).collect(Collectors.toSet());
        var next = cluster.formedNodes().after(all, coming, Set.of()).withReplicationFactor(3, 3);
        change(next);
        cluster.members().forEach(member -> member.belongsTo(next));
        scene.until("all vote", this::isFulfilled);
        scene.pass(2_000);
    }

    private void recoverAll() {
        var survivors =
                cluster.members().stream().filter(SimulatedMember::isServing).toList();
        new RecoveringOperator(cluster).recoverUntil(survivors, cluster::hasLeaders);
        scene.until("every broker name has a leader", cluster::hasLeaders);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void a_recovered_broker_name_gets_a_leader_and_then_three_replicas_on_other_nodes(int shard) {
        grow();
        scene.sendThrough(3);
        var lost = List.copyOf(list().votersOf(shard)).subList(0, 2);
        for (var member : cluster.members()) if (lost.contains(member.id())) scene.cutPower(member);
        scene.pass(3_000);

        recoverAll();

        scene.until(
                "the copies are made again",
                () -> list().with(NodeList.Role.AWAY).size() == 2 && isFulfilled());
        assertThat(list().votersOf(shard)).hasSize(3).doesNotContainAnyElementsOf(lost);
        scene.sendThrough(1);
        assertThat(scene.violations()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void the_other_pods_stay_ready_and_one_that_restarts_meanwhile_becomes_ready_again(int shard) {
        grow();
        scene.sendThrough(3);
        var replicas = cluster.members().stream()
                .filter(member -> list().votersOf(shard).contains(member.id()))
                .toList();
        replicas.subList(0, 2).forEach(scene::cutPower);
        scene.pass(5_000);

        assertThat(cluster.leader(cluster.shards().get(shard))).isEmpty();
        assertThat(readyPods()).hasSize(3);

        var last = replicas.getLast();
        scene.kill(last);
        scene.pass(1_000);
        scene.start(last);
        scene.pass(8_000);
        assertThat(last.acceptsClients()).isTrue();
        assertThat(readyPods()).hasSize(2).doesNotContain(last);
        scene.until("the restarted pod is ready", () -> readyPods().size() == 3);

        replicas.subList(0, 2).forEach(scene::start);
        scene.until(
                "the disruption budget allows an eviction", () -> readyPods().size() == 5);
        for (var member : replicas)
            assertThat(member.broker().orElseThrow().view().shards())
                    .allMatch(view -> view.replication().hasCaughtUp());
    }

    @Test
    void a_pod_that_load_balancers_avoid_is_ready() {
        grow();
        var node = scene.member(4).broker().orElseThrow();
        node.parts().detector().yieldWhile("settings", Optional.of("may-lead = false"));
        scene.until("the node is avoided", () -> !node.health().clients().isUp());

        assertThat(readyPods()).hasSize(5);
    }

    private List<SimulatedMember> readyPods() {
        return cluster.members().stream()
                .filter(member -> member.isServing()
                        && member.broker().orElseThrow().health().service().isUp())
                .toList();
    }

    @Test
    void nodes_can_be_changed_although_some_have_received_a_list_that_the_surviving_log_lacks() {
        grow();
        var survivor = cluster.members().stream()
                .filter(member -> member != scene.leader())
                .findFirst()
                .orElseThrow();
        scene.isolate(survivor);
        scene.pass(100);
        for (var rack : List.of("east", "west")) change(withRack(rack));
        for (var member : cluster.members()) if (member != survivor) scene.cutPower(member);
        scene.pass(3_000);
        assertThat(scene.recover(survivor, SimulatedCluster.SHARD, RecoveryRequest.ACCEPT_DATA_LOSS)
                        .verdict())
                .isEqualTo(RecoveryOutcome.Verdict.DONE);
        scene.pass(500);
        cluster.network().healAll();
        cluster.members().forEach(scene::start);
        // Leadership returns to the preferred node after 10 s.
        scene.pass(12_000);

        change(withRack("north"));

        scene.pass(2_000);
        for (var member : cluster.members())
            assertThat(member.broker().orElseThrow().nodeList().rackOf(survivor.id()))
                    .isEqualTo("north");
    }

    private NodeList withRack(String rack) {
        var now = scene.leader().broker().orElseThrow().nodeList();
        var racks = cluster.members().stream().collect(Collectors.toMap(SimulatedMember::id, _ -> rack));
        return new NodeList(now.number() + 1, now.nodes(), now.added(), now.placement()).withRacks(racks);
    }
}
