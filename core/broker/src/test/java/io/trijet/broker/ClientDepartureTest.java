// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.admission.HealthChecks;
import io.trijet.cluster.config.NameServerSettings;
import io.trijet.cluster.config.PublicAddress;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.mode.ReplicationFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// When a node that steps down or drains sends its clients away.
final class ClientDepartureTest {
    private static final PublicAddress ADDRESS =
            new PublicAddress("mq.example.com", Optional.of("10.0.0.99"), List.of(30_001));

    /// For each time that clients were sent away, whether it was for good.
    private final List<Boolean> sentAway = new ArrayList<>();

    private final List<Boolean> steppedDown = new ArrayList<>();

    private TestCluster start(Optional<PublicAddress> address) {
        var cluster = new TestCluster(
                ReplicationMode.RAFT,
                3,
                List.of("broker-a"),
                settings -> settings.with(new NameServerSettings(false, "", address)));
        cluster.opener = ReplicationFactory::open;
        cluster.start();
        cluster.pass(Duration.ofSeconds(5));
        var departure = cluster.node(0).broker().departure();
        departure.onSendAway(() -> sentAway.add(departure.isFinal()));
        return cluster;
    }

    /// A connected producer makes the node wait for the whole time.
    private void stepDown(TestCluster cluster, int seconds) {
        var heartbeat = new Heartbeat("c1", List.of("shop"), List.of(), 0, false);
        new TestClient(cluster, cluster.node(0), 0).ask(RequestCode.HEART_BEAT, Fields.NONE, heartbeat.encode());
        cluster.node(0).broker().stepDown(Duration.ofSeconds(seconds), steppedDown::add);
    }

    @Test
    void clients_are_redirected_once_the_load_balancer_avoids_the_node_and_finally_at_the_drain() {
        var cluster = start(Optional.of(ADDRESS));
        stepDown(cluster, 3);
        cluster.pass(Duration.ofMillis(1500));
        assertThat(sentAway).isEmpty();

        cluster.pass(Duration.ofSeconds(10));
        assertThat(sentAway).containsExactly(false);

        cluster.node(0).broker().drain(() -> {});
        assertThat(sentAway).containsExactly(false, true);
    }

    @Test
    void without_a_load_balancer_clients_are_not_redirected_during_a_step_down() {
        var cluster = start(Optional.empty());
        stepDown(cluster, 5);

        cluster.pass(Duration.ofSeconds(10));

        assertThat(steppedDown).containsExactly(true);
        assertThat(sentAway).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void older_clients_are_disconnected_at_the_end_of_a_drain_only_behind_a_load_balancer(boolean isBalanced) {
        var cluster = start(isBalanced ? Optional.of(ADDRESS) : Optional.empty());
        var node = cluster.node(0).broker();
        var steps = new ArrayList<String>();
        node.departure().onDisconnect(() -> steps.add("disconnected"));
        stepDown(cluster, 3);
        cluster.until(() -> !steppedDown.isEmpty());
        assertThat(steps).isEmpty();

        node.drain(() -> steps.add("drained"));
        cluster.until(() -> steps.contains("drained"));

        assertThat(steps).isEqualTo(isBalanced ? List.of("disconnected", "drained") : List.of("drained"));
    }

    @Test
    void a_load_balancer_keeps_the_connections_of_a_draining_node_until_it_has_drained() {
        var cluster = start(Optional.of(ADDRESS));
        var node = cluster.node(0).broker();
        var statuses = new LinkedHashSet<HealthChecks.Status>();
        var servings = new LinkedHashSet<Boolean>();

        long stallEndNanos = cluster.world.nanos() + Duration.ofMillis(900).toNanos();
        for (var each : cluster.nodes) each.machine.disk().faults().stallUntil(stallEndNanos);
        new TestClient(cluster, cluster.node(0)).sendMessage("T", 0, "not fsynced yet", MessageProperties.NONE);
        cluster.pass(Duration.ofMillis(10));

        node.drain(() -> {});
        cluster.until(() -> {
            if (node.view().drained()) return true;
            statuses.add(node.health().clients().status());
            servings.add(node.view().serving());
            return false;
        });

        assertThat(servings).contains(false);
        assertThat(statuses).containsExactly(HealthChecks.Status.AVOIDED);
        assertThat(node.health().clients().status()).isEqualTo(HealthChecks.Status.DOWN);
    }

    @Test
    void a_node_keeps_its_clients_if_no_other_node_can_take_over() {
        var cluster = start(Optional.of(ADDRESS));
        for (int node = 1; node < 3; node++) cluster.node(node).broker().stepDown(Duration.ofSeconds(30), _ -> {});
        cluster.pass(Duration.ofMillis(300));
        stepDown(cluster, 5);

        cluster.pass(Duration.ofSeconds(10));

        assertThat(steppedDown).containsExactly(false);
        assertThat(sentAway).isEmpty();
    }
}
