// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.TopicRoute;
import io.trijet.protocol.json.Json;
import io.trijet.replication.ReplicationMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A restarted node that has not received the other members' client addresses. A consumer that names no broker in its
/// requests would get another broker name's messages from a guessed port. Node 1 leads `broker-b`.
final class UnknownPortsTest {
    private static final String CHANNEL = "client addresses";
    private static final Fields TOPIC = Fields.of("topic", "TBW102");

    private final TestCluster cluster =
            new TestCluster(ReplicationMode.RAFT, 3, List.of("broker-a", "broker-b"), UnaryOperator.identity());
    private final List<TestCluster.Node> silent = new ArrayList<>();

    @BeforeEach
    void startAndKillOneNode() {
        for (var node : cluster.nodes)
            node.surroundings = LosingNetwork.where((_, channel) -> channel.equals(CHANNEL) && silent.contains(node));
        cluster.start();
        cluster.node(2).kill();
    }

    private void restartWithoutReportsOf(int number) {
        silent.add(cluster.node(number));
        cluster.node(2).start();
        cluster.pass(Duration.ofSeconds(8));
    }

    private List<String> routedAddresses(String brokerName) {
        return routedAddresses(brokerName, TOPIC);
    }

    private List<String> routedAddresses(String brokerName, Fields request) {
        var answer = new TestClient(cluster, cluster.node(2)).ask(RequestCode.GET_ROUTEINFO_BY_TOPIC, request);
        var addresses = new ArrayList<String>();
        for (var broker : TopicRoute.fromJson(Json.read(answer.body())).brokers())
            if (broker.brokerName().equals(brokerName))
                addresses.addAll(broker.addresses().values());
        return addresses;
    }

    private boolean isTurnedAway() {
        var client = new TestClient(cluster, cluster.node(2));
        int asked = client.send(RequestCode.GET_ROUTEINFO_BY_TOPIC, TOPIC);
        cluster.until(() -> client.isClosed || client.isAnswered(asked));
        return client.isClosed;
    }

    @Test
    void a_route_names_no_port_that_its_node_has_not_reported() {
        restartWithoutReportsOf(0);

        assertThat(routedAddresses("broker-a")).containsExactly("10.0.0.1:10911", "10.0.0.2:10911", "10.0.0.3:10911");
        assertThat(routedAddresses("broker-b")).containsExactly("10.0.0.2:11011", "10.0.0.3:11011");
    }

    /// A client would use a route without the leader for half a minute.
    @Test
    void a_client_is_sent_to_another_name_server_while_a_leaders_port_is_unknown() {
        restartWithoutReportsOf(1);

        assertThat(isTurnedAway()).isTrue();
    }

    @Test
    void the_nodes_own_queries_for_queues_do_not_wait_for_a_leaders_port() {
        restartWithoutReportsOf(1);

        assertThat(routedAddresses("broker-b", Fields.of("topic", "TBW102", "trijetOwnBrokers", "true")))
                .containsExactly("10.0.0.1:11011", "10.0.0.3:11011");
    }

    @Test
    void a_node_keeps_asking_until_the_members_have_reported_their_ports() {
        restartWithoutReportsOf(1);

        silent.clear();
        cluster.pass(Duration.ofSeconds(2));

        assertThat(routedAddresses("broker-b")).containsExactly("10.0.0.2:11011", "10.0.0.1:11011", "10.0.0.3:11011");
    }

    @Test
    void a_node_that_restarts_while_a_follower_is_down_names_the_leader() {
        cluster.node(0).kill();
        cluster.node(2).start();
        cluster.pass(Duration.ofSeconds(1));

        assertThat(routedAddresses("broker-b")).containsExactly("10.0.0.2:11011", "10.0.0.3:11011");
    }

    @Test
    void a_node_that_restarts_behind_a_broken_link_learns_the_leaders_port_through_a_relay() {
        cluster.network.cut(
                cluster.node(1).config.self(), cluster.node(2).config.self());
        cluster.node(2).start();
        cluster.pass(Duration.ofSeconds(1));
        assertThat(isTurnedAway()).as("before there is a relay").isTrue();
        cluster.pass(Duration.ofSeconds(3));

        assertThat(routedAddresses("broker-b")).containsExactly("10.0.0.2:11011", "10.0.0.1:11011", "10.0.0.3:11011");
    }
}
