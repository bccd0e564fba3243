// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.client.Clients;
import io.trijet.integration.cluster.RouteRefresh;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.traffic.Application;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The default waits of nodes and commands suffice for official clients with their default intervals. Other tests
/// shorten both (`RouteRefresh`).
@Tag("long")
@Tag("patient")
final class DefaultTimersTest {
    @Test
    void clients_do_not_notice_a_new_broker_name_a_replaced_node_or_a_drained_one() throws Exception {
        try (var cluster = TestCluster.raft()
                .growing()
                .patient()
                .refreshing(RouteRefresh.DEFAULT)
                .start()) {
            cluster.createTopic("orders", 1);
            var clients = new Clients(cluster.namesrv()).refreshing(RouteRefresh.DEFAULT);
            try (var application = Application.start(clients, Map.of(Application.Kind.PLAIN, "orders"))) {
                application.awaitMore(20, cluster.plan().brokerNames());
                assertThat(cluster.trijet("broker", "add", "broker-d")).startsWith("0 ");

                cluster.launch(cluster.add(1).getFirst());
                assertThat(cluster.trijet("node", "replace", "n2", "--with", cluster.at("n3")))
                        .startsWith("0 ")
                        .contains("waiting 35 s");
                cluster.kill("n2");

                assertThat(cluster.trijet("node", "drain", "n1"))
                        .startsWith("0 ")
                        .contains("clients have 35 s");
                cluster.kill("n1");

                application.awaitMore(20, List.of("broker-a", "broker-b", "broker-c", "broker-d"));
                application.finish();
                assertThat(application.failures()).isEmpty();
            }
        }
    }
}
