// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.harness.cluster.NodeApiClient;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.traffic.Sends;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A cluster that has had as many nodes as it can. Most of them were listed and removed without ever running.
@Tag("long")
@Tag("patient")
final class LifetimeNodesTest {
    @Test
    @Tag("limit:nodes")
    void the_128th_node_can_lead_and_no_further_one_is_added() throws Exception {
        try (var cluster = DefaultCluster.start(
                        TestCluster.raft().patient().brokerNames(1).with("add-broker-names-after", "0s"));
                var http = new NodeApiClient();
                var nobody = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var nodes = cluster.nodes();
            var leader = cluster.leader();
            var at = "@" + NodePlan.HOST + ":" + nobody.getLocalPort();
            for (int i = 3; i < 127; i++) {
                change(http, leader, Map.of("nodes", List.of("n0", "n1", "n2"), "coming", "former" + i + at));
                change(http, leader, Map.of("left", List.of("former" + i)));
            }
            var last = nodes.add(1).getFirst();
            var voters = List.of("n0", "n1", "n2", last);
            nodes.launch(last);
            change(http, leader, Map.of("nodes", voters, "coming", nodes.at(last)));
            nodes.awaitReady(last);

            assertThatThrownBy(() -> change(http, leader, Map.of("nodes", voters, "coming", "further" + at)))
                    .isInstanceOfSatisfying(
                            NodeApiClient.Rejected.class,
                            rejected -> assertThat(rejected.detail()).contains("128 nodes over its lifetime"));
            cluster.requireUnharmed();

            TestCluster.await("the last node to lead").until(() -> {
                if (!cluster.leader().name().equals(last))
                    http.transfer(cluster.leader(), nodes.plan().firstBrokerName(), last, TestCluster.PATIENCE);
                return nodes.replication(last).leads();
            });
            Sends.awaitMore(cluster.bystander());
        }
    }

    private static void change(NodeApiClient http, NodePlan node, Map<String, Object> body) throws Exception {
        http.post(node, "/v1/voters", body, TestCluster.PATIENCE);
    }
}
