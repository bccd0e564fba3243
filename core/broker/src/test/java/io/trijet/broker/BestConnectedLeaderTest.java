// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.NodeId;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.mode.ReplicationFactory;
import io.trijet.world.LinkQuality;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Three nodes with three broker names in mode `raft`, whose link between n0 and n2 fails.
final class BestConnectedLeaderTest {
    private static final NodeId N0 = new NodeId("n0");
    private static final NodeId N2 = new NodeId("n2");

    private final TestCluster cluster =
            new TestCluster(ReplicationMode.RAFT, 3, List.of("broker-a", "broker-b", "broker-c"), settings -> settings);

    BestConnectedLeaderTest() {
        cluster.opener = ReplicationFactory::open;
        cluster.start();
        cluster.pass(Duration.ofSeconds(30));
        new TestClient(cluster, cluster.node(0)).sendMessage("T", "first");
    }

    private List<Integer> leaders() {
        var leaders = new ArrayList<Integer>();
        for (int shard = 0; shard < 3; shard++)
            for (int node = 0; node < 3; node++) if (cluster.node(node).leads(shard)) leaders.add(node);
        return leaders;
    }

    private long termsOpened() {
        return cluster.nodes.stream()
                .mapToLong(node -> node.machine.meter().count(ReplicationMetric.TERMS_OPENED))
                .sum();
    }

    @Test
    void leadership_moves_once_while_a_link_flaps_and_returns_after_its_repair() {
        assertThat(leaders()).containsExactly(0, 1, 2);
        long before = termsOpened();
        for (int i = 0; i < 4; i++) {
            cluster.network.cut(N0, N2);
            cluster.pass(Duration.ofSeconds(6));
            assertThat(leaders()).containsExactly(1, 1, 1);
            cluster.network.healAll();
            cluster.pass(Duration.ofSeconds(25));
        }
        assertThat(termsOpened()).isEqualTo(before + 2);

        cluster.pass(Duration.ofSeconds(30));
        assertThat(leaders()).containsExactly(0, 1, 2);
    }

    @Test
    void leadership_moves_to_the_best_connected_node_only_once_that_is_not_suspected() {
        var detector = cluster.node(1).broker().parts().detector();
        cluster.network.cut(N0, N2);
        cluster.pass(Duration.ofSeconds(2));
        detector.report("test", Optional.of("it cannot keep up"));
        cluster.pass(Duration.ofSeconds(1));
        long before = termsOpened();

        cluster.pass(Duration.ofSeconds(10));
        assertThat(termsOpened()).isEqualTo(before);

        detector.report("test", Optional.empty());
        cluster.pass(Duration.ofSeconds(10));
        assertThat(leaders()).containsExactly(1, 1, 1);
    }

    @Test
    void leadership_moves_only_once_the_links_have_stopped_changing() {
        var five = new TestCluster(ReplicationMode.RAFT, 5, List.of("broker-a"), settings -> settings);
        five.opener = ReplicationFactory::open;
        five.start();
        five.pass(Duration.ofSeconds(30));
        assertThat(five.node(0).leads(0)).isTrue();

        five.network.cut(N0, N2);
        five.pass(Duration.ofMillis(2500));
        five.network.cut(new NodeId("n1"), N2);
        five.pass(Duration.ofSeconds(1));
        five.network.cut(new NodeId("n1"), new NodeId("n3"));

        five.until(() -> five.nodes.stream().skip(1).anyMatch(node -> node.leads(0)));
        assertThat(five.node(4).leads(0))
                .as("the only node whose links all work")
                .isTrue();
    }

    @Test
    void the_silence_before_a_relay_takes_over_does_not_slow_the_next_failover() {
        cluster.network.cut(N0, N2);
        cluster.pass(Duration.ofSeconds(2));
        cluster.node(0).machine.cutPower();
        cluster.pass(Duration.ofSeconds(2));
        assertThat(List.of(1, 2)).anyMatch(node -> cluster.node(node).leads(0));
    }

    @Test
    void a_send_that_a_stalled_link_delivers_after_its_relayed_successor_is_not_stored() {
        cluster.network.quality(N2, N0, new LinkQuality(Duration.ofSeconds(3).toNanos(), 0, 0, 0, 0, 0, 0, 0));
        var stalled = new TestClient(cluster, cluster.node(2));
        stalled.sendMessage("T", 0, "abandoned", MessageProperties.NONE);
        cluster.until(() -> stalled.isClosed);
        var client = new TestClient(cluster, cluster.node(2));
        var next = client.await(client.sendMessage("T", 0, "next", MessageProperties.NONE));
        cluster.pass(Duration.ofSeconds(3));

        assertThat(next.code()).isZero();
        assertThat(cluster.node(0).count(BrokerMetric.FORWARDED_TWICE)).isOne();
    }

    @Test
    void a_send_is_relayed_to_the_leader_if_the_best_connected_node_may_not_lead() {
        cluster.node(1).broker().parts().detector().yieldWhile("test", Optional.of("it may not lead"));
        cluster.network.cut(N0, N2);
        cluster.pass(Duration.ofSeconds(20));
        assertThat(leaders()).startsWith(0).doesNotContain(1);

        var client = new TestClient(cluster, cluster.node(2));
        assertThat(client.await(client.sendMessage("T", 0, "relayed", MessageProperties.NONE))
                        .code())
                .isZero();
        assertThat(cluster.node(2).count(BrokerMetric.REQUESTS_FORWARDED)).isPositive();
    }
}
