// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.admission.AdmissionRejection;
import io.trijet.cluster.BrokerMetric;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.replication.ReplicationMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Admission of clients: when a node shuts them out, and when it lets them in again.
final class AdmissionTest {
    private final List<Optional<String>> heard = new ArrayList<>();

    private TestCluster started(ReplicationMode mode, int listening) {
        var cluster = new TestCluster(mode, 3);
        cluster.start();
        cluster.node(listening).broker().onAdmission(why -> heard.add(why.map(AdmissionRejection::message)));
        return cluster;
    }

    @Test
    void a_node_stops_admitting_clients_without_a_majority_and_resumes_with_one() {
        var cluster = started(ReplicationMode.RAFT, 2);
        var left = cluster.node(2);
        cluster.node(0).kill();
        cluster.pass(Duration.ofSeconds(5));
        assertThat(heard).isEmpty();

        cluster.node(1).kill();
        long died = cluster.world.nanos();
        cluster.until(() -> heard.size() == 1);

        assertThat(heard.getFirst().orElseThrow())
                .isEqualTo("no majority: 1 of 3 nodes are alive, n0 is DOWN (connection closed), n1 is DOWN"
                        + " (connection closed)");
        assertThat(Duration.ofNanos(cluster.world.nanos() - died))
                .isBetween(Duration.ofMillis(950), Duration.ofMillis(1200));
        assertThat(left.view().shutBecause()).isEqualTo(heard.getFirst());
        assertThat(left.view().serving()).isTrue();
        assertThat(left.count(BrokerMetric.DOORS_SHUT)).isEqualTo(1);

        cluster.node(1).start();
        cluster.until(() -> heard.size() == 2);
        assertThat(heard.getLast()).isEmpty();
        assertThat(left.view().shutBecause()).isEmpty();
    }

    @Test
    void a_late_admission_listener_gets_the_current_state_at_once() {
        var cluster = started(ReplicationMode.RAFT, 2);
        cluster.node(0).kill();
        cluster.node(1).kill();
        cluster.until(() -> heard.size() == 1);
        var late = new ArrayList<Optional<String>>();
        cluster.node(2).broker().onAdmission(why -> late.add(why.map(AdmissionRejection::message)));
        cluster.until(() -> !late.isEmpty());
        assertThat(late).containsExactlyElementsOf(heard);
    }

    @Test
    void a_node_stops_admitting_clients_while_its_disk_is_stalled() {
        var cluster = started(ReplicationMode.RAFT, 0);
        cluster.node(0)
                .machine
                .disk()
                .faults()
                .stallUntil(cluster.world.nanos() + Duration.ofSeconds(8).toNanos());
        new TestClient(cluster, cluster.node(0)).sendMessage("T", 0, "stuck", MessageProperties.NONE);
        cluster.until(() -> heard.size() == 1);
        assertThat(heard.getFirst()).contains("the disk is not completing writes");
        cluster.until(() -> heard.size() == 2);
        assertThat(heard.getLast()).isEmpty();
    }

    @Test
    void a_node_that_starts_alone_admits_clients_for_a_grace_period() {
        var cluster = new TestCluster(ReplicationMode.RAFT, 3);
        cluster.node(0).start();
        cluster.node(0).broker().onAdmission(why -> heard.add(why.map(AdmissionRejection::message)));
        cluster.pass(Duration.ofMillis(4900));
        assertThat(heard).isEmpty();
        cluster.until(() -> heard.size() == 1);
        assertThat(heard.getFirst().orElseThrow()).contains("n1 is DOWN (never heard)");
    }

    @Test
    void a_node_keeps_admitting_clients_after_its_own_pause() {
        var cluster = started(ReplicationMode.RAFT, 2);
        cluster.node(0).kill();
        cluster.node(2).machine.pause();
        cluster.pass(Duration.ofSeconds(20));
        cluster.node(2).machine.resume();
        cluster.pass(Duration.ofSeconds(5));
        assertThat(heard).isEmpty();
    }

    @Test
    void a_sync_master_admits_clients_without_a_majority() {
        var cluster = started(ReplicationMode.SYNC, 0);
        cluster.node(1).kill();
        cluster.node(2).kill();
        cluster.pass(Duration.ofSeconds(20));
        assertThat(heard).isEmpty();
        assertThat(cluster.node(0).view().shutBecause()).isEmpty();
    }
}
