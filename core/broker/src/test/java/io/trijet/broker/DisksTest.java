// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeList;
import io.trijet.cluster.config.NodeList.Role;
import io.trijet.controller.member.NodeListRejection;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.mode.ReplicationFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Four nodes with small disks, of which three keep a broker name with 8 MB.
final class DisksTest {
    private static final List<String> NAMES = List.of("broker-a", "broker-b");
    private static final int SHARD = 1;
    private static final long DISK_BYTES = 100_000_000;
    private static final Duration AFTER = Duration.ofSeconds(20);

    private final TestCluster cluster = new TestCluster(
            ReplicationMode.RAFT,
            4,
            NAMES,
            settings -> settings.with(settings.limits()
                    .with(Limit.REPAIR_AFTER, AFTER)
                    .with(Limit.BALANCE_AFTER, AFTER)
                    .with(Limit.ADD_BROKER_NAMES_AFTER, Duration.ofDays(1))));

    @BeforeEach
    void keepThreeCopies() {
        cluster.opener = ReplicationFactory::open;
        cluster.start();
        var members = new LinkedHashMap<NodeId, Address>();
        for (var node : cluster.nodes) {
            members.put(node.config.self(), node.config.own().broker());
            node.machine.disk().capacity(DISK_BYTES);
            use(node, 30);
        }
        var placed = NodeList.formed(members).after(members.keySet(), new TreeMap<>(), Set.of());
        assertThat(change(placed.withReplicationFactor(3, NAMES.size()))).isEmpty();
        cluster.pass(Duration.ofSeconds(5));
        assertThat(keeping()).containsExactly(1, 2, 3);
        var client = new TestClient(cluster, cluster.node(1), SHARD);
        for (int i = 0; i < 80; i++)
            assertThat(client.sendMessage("T", "m".repeat(100_000)).code()).isZero();
        for (var node : cluster.nodes) use(node, 30);
    }

    private static void use(TestCluster.Node node, int percent) {
        node.machine.disk().limitFreeSpace(DISK_BYTES / 100 * (100 - percent));
    }

    private List<Integer> keeping() {
        return cluster.nodes.stream()
                .filter(node ->
                        node.broker != null && node.shard(SHARD).replication().end() > 0)
                .map(cluster.nodes::indexOf)
                .toList();
    }

    private NodeList listed() {
        return cluster.node(0).broker().nodeList();
    }

    private Optional<String> change(NodeList list) {
        var rejections = new ArrayList<Optional<String>>();
        cluster.node(0).broker().proposeNodes(list, outcome -> rejections.add(outcome.failureMessage()));
        cluster.until(() -> !rejections.isEmpty());
        return rejections.getFirst();
    }

    private Optional<String> dryRun(NodeList list) {
        var rejections = new ArrayList<Optional<String>>();
        cluster.node(0).broker().validateNodes(list, why -> rejections.add(why.map(NodeListRejection::message)));
        cluster.until(() -> !rejections.isEmpty());
        return rejections.getFirst();
    }

    @Test
    void a_node_removal_is_rejected_until_the_node_that_takes_the_replica_has_space() {
        use(cluster.node(0), 80);
        cluster.pass(Duration.ofSeconds(3));
        var without = listed().with(new NodeId("n3"), Role.LEAVING);
        assertThat(change(without).orElseThrow()).startsWith("n0 must copy 8.0 MiB but has space for only 4.8 MiB");
        use(cluster.node(0), 30);
        cluster.pass(Duration.ofSeconds(3));
        assertThat(change(without)).isEmpty();
        cluster.until(() -> keeping().equals(List.of(0, 1, 2)));
    }

    @Test
    void no_node_leaves_while_a_broker_name_has_no_leader() {
        var leaving = new NodeId("n3");
        assertThat(change(listed().with(leaving, Role.LEAVING))).isEmpty();
        cluster.until(() -> keeping().equals(List.of(0, 1, 2)));
        var left = listed().after(listed().with(Role.VOTER), new TreeMap<>(), Set.of(leaving));
        cluster.node(1).kill();
        cluster.node(2).kill();
        cluster.pass(Duration.ofSeconds(3));
        assertThat(change(left).orElseThrow()).contains("has no leader, and may need every node");
        assertThat(dryRun(left)).isEqualTo(change(left));
        cluster.node(1).start();
        cluster.pass(Duration.ofSeconds(5));
        assertThat(dryRun(left)).isEmpty();
        assertThat(change(left)).isEmpty();
    }

    @Test
    void a_repair_waits_for_room() {
        use(cluster.node(0), 80);
        cluster.node(3).kill();
        cluster.pass(AFTER.multipliedBy(2));
        assertThat(keeping()).containsExactly(1, 2);
        use(cluster.node(0), 30);
        cluster.until(() -> keeping().equals(List.of(0, 1, 2)));
    }

    @Test
    void a_node_whose_disk_fills_before_it_has_copied_its_replica_is_reported() {
        var first = cluster.node(0).config.self();
        use(cluster.node(0), 80);
        cluster.pass(Duration.ofSeconds(3));
        var disks = cluster.node(2).broker().disks();
        assertThat(disks.lackOfRoom(first)).isEmpty();
        use(cluster.node(0), 30);
        cluster.pass(Duration.ofSeconds(3));
        assertThat(change(listed().with(new NodeId("n3"), Role.LEAVING))).isEmpty();
        use(cluster.node(0), 95);
        cluster.until(() -> disks.lackOfRoom(first).isPresent());
    }

    @Test
    void a_replica_moves_from_a_fuller_disk_to_an_emptier_one_and_then_stays() {
        use(cluster.node(2), 50);
        cluster.pass(AFTER.minusSeconds(3));
        assertThat(keeping()).containsExactly(1, 2, 3);
        cluster.until(() -> keeping().equals(List.of(0, 1, 3)));
        int number = listed().number();
        cluster.pass(AFTER.multipliedBy(5));
        assertThat(listed().number()).isEqualTo(number);
    }
}
