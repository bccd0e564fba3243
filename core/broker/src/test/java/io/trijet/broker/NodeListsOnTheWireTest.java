// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.NodeList;
import io.trijet.controller.member.KnownNodes;
import io.trijet.replication.ReplicationMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The node lists that members send each other.
final class NodeListsOnTheWireTest {
    private static final String CHANNEL = "cluster nodes";
    private static final String LIST = "1 voter/r1,10.0.0.1:10912,n0 voter,10.0.0.2:10912,n1 voter,10.0.0.3:10912,n2";

    private final TestCluster cluster = new TestCluster(ReplicationMode.RAFT, 3);

    private KnownNodes nodesOf(int number) {
        return cluster.node(number).broker().parts().cluster().nodes();
    }

    /// Starts the cluster, and lets `meanwhile` run before node 0 begins to send the list.
    private void spreadList(Runnable meanwhile) {
        cluster.start();
        meanwhile.run();
        cluster.node(0).machine.lane(TestCluster.SHARD).post(() -> nodesOf(0).report(NodeList.parse(LIST)));
        cluster.pass(Duration.ofSeconds(4));
    }

    @Test
    void a_node_list_is_sent_as_its_text_alone() {
        var sent = new ArrayList<String>();

        spreadList(() -> cluster.network.whenSent((_, _, channel, head) -> {
            if (channel.equals(CHANNEL)) sent.add(TestClient.text(head));
        }));

        assertThat(sent).isNotEmpty().containsOnly(LIST);
        assertThat(cluster.node(1).broker().nodeList()).hasToString(LIST);
    }

    @Test
    void a_node_counts_a_list_that_it_cannot_apply_and_keeps_running() {
        spreadList(() -> nodesOf(1).onChange(() -> {
            throw new IllegalArgumentException("the list does not fit");
        }));

        assertThat(cluster.node(1).count(BrokerMetric.REQUESTS_MALFORMED)).isOne();
        assertThat(cluster.node(1).view().serving()).isTrue();
    }

    @Test
    void a_node_counts_and_ignores_a_list_that_it_cannot_parse() {
        cluster.node(0).surroundings = LosingNetwork.rewriting(CHANNEL, list -> list.replace("voter", "boss"));

        spreadList(() -> {});

        for (int number : List.of(1, 2)) {
            assertThat(cluster.node(number).count(BrokerMetric.REQUESTS_MALFORMED))
                    .isPositive();
            assertThat(cluster.node(number).broker().nodeList().isAsFormed()).isTrue();
        }
    }
}
