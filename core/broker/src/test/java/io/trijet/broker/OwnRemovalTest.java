// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.NodeList;
import io.trijet.cluster.config.NodeList.Role;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.mode.ReplicationFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// An operator asks n3, which votes no more, to remove n3. It is cut off as soon as it has left.
final class OwnRemovalTest {
    private static final NodeId LEAVING = new NodeId("n3");

    private final TestCluster cluster = new TestCluster(ReplicationMode.RAFT, 4);

    @BeforeEach
    void n3_votes_no_more() {
        cluster.opener = ReplicationFactory::open;
        cluster.start();
        var members = new LinkedHashMap<NodeId, Address>();
        for (var node : cluster.nodes)
            members.put(node.config.self(), node.config.own().broker());
        var voters = new TreeSet<>(members.keySet());
        voters.remove(LEAVING);
        assertThat(answer(ask(0, NodeList.formed(members).after(voters, new TreeMap<>(), Set.of()))))
                .isEmpty();
        cluster.pass(Duration.ofSeconds(5));
    }

    private NodeList withoutN3() {
        var listed = cluster.node(0).broker().nodeList();
        return listed.after(listed.with(Role.VOTER), new TreeMap<>(), Set.of(LEAVING));
    }

    private List<Optional<String>> ask(int node, NodeList next) {
        var rejections = new ArrayList<Optional<String>>();
        cluster.node(node).broker().proposeNodes(next, outcome -> rejections.add(outcome.failureMessage()));
        return rejections;
    }

    private Optional<String> answer(List<Optional<String>> rejections) {
        cluster.until(() -> !rejections.isEmpty());
        return rejections.getFirst();
    }

    @Test
    void a_node_that_requests_its_own_removal_reports_success() {
        var next = withoutN3();

        assertThat(answer(ask(3, next))).isEmpty();

        assertThat(cluster.node(0).broker().nodeList()).isEqualTo(next);
    }

    @Test
    void a_removed_node_does_not_mistake_another_nodes_change_for_its_own() {
        var others = withoutN3();
        var own = others.withRacks(Map.of(new NodeId("n1"), "elsewhere"));
        cluster.network.cutOneWay(LEAVING, new NodeId("n0"));

        var asked = ask(3, own);
        assertThat(answer(ask(0, others))).isEmpty();

        assertThat(answer(asked)).isPresent();
    }

    @Test
    @Tag("long")
    void the_cluster_completes_a_removal_by_itself_although_the_disks_stall_when_it_is_due() {
        assertThat(answer(ask(0, cluster.node(0).broker().nodeList().with(LEAVING, Role.LEAVING))))
                .isEmpty();
        cluster.pass(Duration.ofSeconds(148));
        var next = withoutN3();
        assertThat(cluster.node(0).broker().nodeList().with(Role.LEAVING)).containsExactly(LEAVING);

        for (var node : cluster.nodes)
            node.machine
                    .disk()
                    .faults()
                    .stallUntil(cluster.world.nanos() + Duration.ofSeconds(15).toNanos());
        cluster.pass(Duration.ofMinutes(3));

        assertThat(cluster.node(0).broker().nodeList()).isEqualTo(next);
    }
}
