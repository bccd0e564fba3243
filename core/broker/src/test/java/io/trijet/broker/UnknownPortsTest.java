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
/// requests would get another broker name's messages from a guessed port.
final class UnknownPortsTest {
    private static final String CHANNEL = "client addresses";

    private final TestCluster cluster =
            new TestCluster(ReplicationMode.RAFT, 3, List.of("broker-a", "broker-b"), UnaryOperator.identity());

    @BeforeEach
    void restartWithoutReports() {
        cluster.start();
        cluster.node(2).kill();
        cluster.network.drop(CHANNEL);
        cluster.node(2).start();
        cluster.pass(Duration.ofSeconds(8));
    }

    private List<String> routedAddresses(String brokerName) {
        var answer = new TestClient(cluster, cluster.node(2))
                .ask(RequestCode.GET_ROUTEINFO_BY_TOPIC, Fields.of("topic", "TBW102"));
        var addresses = new ArrayList<String>();
        for (var broker : TopicRoute.fromJson(Json.read(answer.body())).brokers())
            if (broker.brokerName().equals(brokerName))
                addresses.addAll(broker.addresses().values());
        return addresses;
    }

    @Test
    void a_route_names_no_port_that_its_node_has_not_reported() {
        assertThat(routedAddresses("broker-a")).containsExactly("10.0.0.1:10911", "10.0.0.2:10911", "10.0.0.3:10911");
        assertThat(routedAddresses("broker-b")).containsExactly("10.0.0.3:11011");
    }

    @Test
    void a_node_keeps_asking_until_the_members_have_reported_their_ports() {
        cluster.network.stopDropping(CHANNEL);
        cluster.pass(Duration.ofSeconds(2));

        assertThat(routedAddresses("broker-b")).containsExactly("10.0.0.2:11011", "10.0.0.1:11011", "10.0.0.3:11011");
    }
}
