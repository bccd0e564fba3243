// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.replication.ReplicationMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A node that will be stopped lets its clients go first.
final class StepDownTest {
    /// The slaves need not follow the new master yet.
    private static final Object[] STORED = {ResponseCode.SUCCESS, ResponseCode.SLAVE_NOT_AVAILABLE};

    private final List<Long> steppedDown = new ArrayList<>();
    private final List<Boolean> outcomes = new ArrayList<>();

    private static TestCluster started(ReplicationMode mode) {
        var cluster = new TestCluster(mode, 3, UnaryOperator.identity());
        cluster.start();
        new TestClient(cluster, cluster.node(0)).sendMessage("T", "first");
        cluster.pass(Duration.ofSeconds(1));
        return cluster;
    }

    private void stepDown(TestCluster cluster, int node, Duration atMost) {
        cluster.node(node).broker().stepDown(atMost, isSteppedDown -> {
            outcomes.add(isSteppedDown);
            steppedDown.add(cluster.world.nanos());
        });
    }

    private void handOver(TestCluster cluster) {
        cluster.node(1).broker().promote(TestCluster.SHARD, true, _ -> {});
        cluster.until(() -> !cluster.node(0).leads(0));
    }

    @Test
    void a_step_down_waits_until_leadership_has_moved_and_stale_routed_sends_have_stopped() {
        var cluster = started(ReplicationMode.RAFT);
        stepDown(cluster, 0, Duration.ofSeconds(35));
        cluster.pass(Duration.ofSeconds(3));
        assertThat(steppedDown).isEmpty();

        handOver(cluster);
        var stale = new TestClient(cluster, cluster.node(0));
        for (int i = 0; i < 8; i++) {
            assertThat(stale.sendMessage("T", "by an old route").code()).isIn(STORED);
            cluster.pass(Duration.ofMillis(500));
        }
        assertThat(steppedDown).isEmpty();

        cluster.pass(Duration.ofMillis(600));
        assertThat(steppedDown).hasSize(1);
        assertThat(outcomes).containsExactly(true);
        assertThat(stale.sendMessage("T", "still served").code()).isIn(STORED);
        assertThat(cluster.node(0).count(BrokerMetric.CLIENTS_SENT_AWAY)).isZero();
    }

    /// It may send only every few seconds, and learns of the new leader with its next route poll.
    @ParameterizedTest
    @CsvSource({"shop, 35", "CLIENT_INNER_PRODUCER, 1"})
    void a_step_down_waits_the_whole_time_while_a_producer_is_connected(String producerGroup, int seconds) {
        var cluster = started(ReplicationMode.RAFT);
        var heartbeat = new Heartbeat("c1", List.of(producerGroup), List.of(), 0, false);
        new TestClient(cluster, cluster.node(0)).ask(RequestCode.HEART_BEAT, Fields.NONE, heartbeat.encode());
        long began = cluster.world.nanos();
        stepDown(cluster, 0, Duration.ofSeconds(35));
        handOver(cluster);
        cluster.pass(Duration.ofSeconds(36));

        assertThat(outcomes).containsExactly(true);
        assertThat(Duration.ofNanos(steppedDown.getFirst() - began).toSeconds()).isEqualTo(seconds);
    }

    @Test
    void a_step_down_times_out_and_the_node_keeps_leading_if_no_other_takes_over() {
        var cluster = started(ReplicationMode.RAFT);
        long began = cluster.world.nanos();
        stepDown(cluster, 0, Duration.ofSeconds(5));
        cluster.until(() -> !steppedDown.isEmpty());
        assertThat(Duration.ofNanos(steppedDown.getFirst() - began))
                .isBetween(Duration.ofSeconds(5), Duration.ofMillis(5_020));
        assertThat(outcomes).containsExactly(false);
        assertThat(cluster.node(0).leads(0)).isTrue();
        assertThat(new TestClient(cluster, cluster.node(0))
                        .sendMessage("T", "as before")
                        .code())
                .isZero();
    }

    @Test
    void a_step_down_does_not_wait_in_a_mode_without_elections() {
        var cluster = started(ReplicationMode.SYNC);
        stepDown(cluster, 0, Duration.ofSeconds(35));
        assertThat(outcomes).containsExactly(true);
        assertThat(cluster.node(0).leads(0)).isTrue();
    }
}
