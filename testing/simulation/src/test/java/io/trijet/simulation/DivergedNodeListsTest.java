// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.NodeList;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.replication.RecoveryOutcome;
import io.trijet.replication.RecoveryRequest;
import io.trijet.replication.ReplicationView.VotersView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Nodes are added on both sides of a forced recovery, so that both sides assign the same node number. The cluster
/// has nodes 0 to 2; a partition separates node 0 and the spare machine 3 from the others and the spare machine 4.
@Tag("long")
final class DivergedNodeListsTest {
    private final Scene scene = Scene.growing(5);
    private final SimulatedCluster cluster = scene.cluster();

    @BeforeEach
    void growAndPartition() {
        add(0, 1, 2);
        untilVotersAre(0, 1, 2);
        scene.sendThrough(3);
        partition(members(0, 3), members(1, 2, 4));
    }

    @Test
    void returning_nodes_adopt_the_survivors_numbers_and_keep_their_data_directories() {
        add(1, 4);
        recover(0, cluster.shards());
        add(0, 3);
        scene.sendThrough(2);
        cluster.network().healAll();

        untilVotersAre(0, 1, 2, 3);
        assertThat(scene.ids(scene.leader())).hasSize(5);
        assertThat(scene.member(4).broker().orElseThrow().warnings())
                .contains("this node was removed from the cluster: stop it");
        sendWithout(0);
    }

    @Test
    void an_abandoned_number_can_be_assigned_after_the_lost_nodes_have_returned() {
        add(1, 4);
        recover(0, cluster.shards());
        cluster.network().healAll();
        untilVotersAre(0, 1, 2);

        scene.member(4).retire();
        add(0, 3, 4);
        untilVotersAre(0, 1, 2, 3, 4);
        sendWithout(0);
    }

    @Test
    void a_shard_that_was_not_recovered_removes_the_abandoned_voter_before_its_number_votes_again() {
        add(1, 4);
        recover(0, List.of(SimulatedCluster.SHARD));
        add(0, 3);
        scene.kill(scene.member(3));
        cluster.network().healAll();
        scene.until("the abandoned voter is removed", () -> hasVoters("broker-b", members(0, 1, 2)));

        scene.start(scene.member(3));
        untilVotersAre(0, 1, 2, 3);
        sendWithout(1);
    }

    @Test
    void after_a_split_brain_the_chosen_side_keeps_its_nodes_although_the_other_made_more_changes() {
        recoverBothSides();
        add(0, 3);
        add(1, 4);
        relist(1);
        cluster.network().healAll();
        scene.pass(3_000);

        recover(0, cluster.shards());
        scene.start(scene.member(2));
        untilVotersAre(0, 1, 2, 3);
        sendWithout(0);
    }

    @Test
    void nodes_can_be_changed_after_a_rival_has_sent_its_list_and_was_switched_off() {
        recoverBothSides();
        relist(1);
        cluster.network().healAll();
        scene.pass(3_000);
        scene.kill(scene.member(1));
        scene.pass(6_000);

        add(0, 3);
        scene.until("the new node votes", () -> hasVoters(SimulatedCluster.SHARD, members(0, 3)));
    }

    private List<SimulatedMember> members(int... machines) {
        return IntStream.of(machines).mapToObj(scene::member).toList();
    }

    private void partition(List<SimulatedMember> some, List<SimulatedMember> others) {
        for (var one : some) for (var other : others) cluster.network().cut(one.id(), other.id());
        scene.pass(3_000);
    }

    private void recoverBothSides() {
        scene.kill(scene.member(2));
        scene.pass(3_000);
        recover(0, cluster.shards());
        recover(1, cluster.shards());
    }

    /// Continues with the founder's side if there is a rival.
    private void recover(int founder, List<String> shards) {
        for (var shard : shards) {
            var outcome = scene.recover(scene.member(founder), shard, new RecoveryRequest(false, true, true));
            assertThat(outcome.verdict()).as(outcome.why()).isEqualTo(RecoveryOutcome.Verdict.DONE);
        }
        scene.pass(2_000);
    }

    /// Raises the number of the node list, as any change does.
    private void relist(int asked) {
        add(asked);
    }

    private void add(int asked, int... machines) {
        var broker = scene.member(asked).broker().orElseThrow();
        var before = broker.nodeList().isAsFormed() ? cluster.formedNodes() : broker.nodeList();
        var coming = new TreeMap<NodeId, Address>();
        for (var member : members(machines)) coming.put(member.id(), member.memberAddress());
        var voters = new TreeSet<>(before.with(NodeList.Role.VOTER));
        voters.addAll(coming.keySet());
        var next = before.after(voters, coming, Set.of());
        var rejections = new ArrayList<Optional<String>>();
        broker.proposeNodes(next, outcome -> rejections.add(outcome.failureMessage()));
        scene.until("the list is logged", () -> !rejections.isEmpty());
        assertThat(rejections).containsExactly(Optional.empty());
        members(machines).forEach(member -> member.belongsTo(next));
        scene.pass(3_000);
    }

    private void untilVotersAre(int... machines) {
        for (var shard : cluster.shards())
            scene.until("the listed nodes vote in " + shard, () -> hasVoters(shard, members(machines)));
        scene.pass(2_000);
    }

    private boolean hasVoters(String shard, List<SimulatedMember> voters) {
        var expected = new VotersView(
                Set.copyOf(voters.stream().map(SimulatedMember::id).toList()), Set.of());
        return voters.stream()
                .allMatch(member -> SimulatedCluster.shard(member, shard)
                        .filter(view -> view.replication().voters().equals(expected))
                        .isPresent());
    }

    private void sendWithout(int machine) {
        scene.kill(scene.member(machine));
        scene.pass(3_000);
        assertThat(cluster.hasLeaders()).isTrue();
        scene.sendThrough(1);
        assertThat(scene.violations()).isEmpty();
    }
}
