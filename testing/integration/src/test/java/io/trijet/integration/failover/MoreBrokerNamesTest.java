// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.trijet.api.answer.ReplicationReport.ShardReport;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.RouteRefresh;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.traffic.Sends;
import io.trijet.tools.cli.Connections;
import io.trijet.tools.cli.StatusCommand;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A running cluster gets broker names, and no node is restarted, as `docs/scaling.md` says.
@Tag("long")
@Tag("patient")
final class MoreBrokerNamesTest {
    private static final SendingApplication.Pace PACE =
            new SendingApplication.Pace(4, Duration.ofMillis(10), OptionalInt.empty());
    /// Until they come, until producers may know them, and until these ask for routes.
    private static final Duration USED_WITHIN = Duration.ofMinutes(4);

    @Test
    void a_name_waits_for_the_node_whose_port_is_taken_and_comes_when_it_is_free() throws Exception {
        try (var cluster = TestCluster.raft().growing().patient().start();
                var commands = Executors.newVirtualThreadPerTaskExecutor()) {
            int port = cluster.sparePorts("n1").getFirst();
            var taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
            var adding = commands.submit(() -> cluster.trijetHere("broker", "add", "broker-d"));
            try (taken) {
                Awaitility.await("the reason")
                        .atMost(TestCluster.PATIENCE)
                        .untilAsserted(() -> assertThat(
                                        cluster.get("n1", "/health/ready").toString())
                                .contains("broker-d, which this node cannot open", ":" + port));
                assertThat(cluster.trijetHere("status")).contains("broker-d, which this node cannot open");
                assertThat(cluster.get("n0", "/v1/broker-names")
                                .findValues("state")
                                .getLast()
                                .asString())
                        .isEqualTo("coming");
            }
            assertThat(adding.get()).startsWith("0 ").contains("it is advertised to consumers now");
            Awaitility.await("another node to tell its address")
                    .atMost(TestCluster.PATIENCE)
                    .untilAsserted(() -> assertThat(
                                    Connections.admin(cluster.node("n0").namesrvAddress())
                                            .route("TBW102")
                                            .toString())
                            .contains("broker-d", ":" + port));
        }
    }

    @Test
    void one_command_gives_two_new_nodes_their_share_of_the_data_and_of_the_load() throws Exception {
        try (var cluster = TestCluster.raft()
                .growing()
                .patient()
                .with("add-broker-names-after", RouteRefresh.QUICK.text())
                .start()) {
            cluster.createTopic("growing", 4);
            try (var traffic = cluster.send("growing", PACE)) {
                var added = cluster.add(2);
                for (var name : added) cluster.launch(name);
                assertThat(cluster.trijetHere("node", "add", cluster.at("n3"), cluster.at("n4")))
                        .startsWith("0 ");
                Awaitility.await("sends to new broker names")
                        .atMost(USED_WITHIN)
                        .until(() ->
                                traffic.byShard().keySet().containsAll(List.of("broker-d", "broker-e", "broker-f")));
                requireEvenGrowth(cluster, traffic);
                for (var node : cluster.plan().nodes())
                    assertThat(cluster.replications(node.name()))
                            .as(node.name())
                            .anyMatch(ShardReport::leads);
                requireWholeStatusAt(cluster, "n4");
                traffic.stop();
                assertThat(traffic.failedCount()).as(traffic.firstError()).isZero();
            }
        }
    }

    /// The node has no replica of some broker names, and shares its host with the others.
    private static void requireWholeStatusAt(TestCluster cluster, String name) {
        var file = cluster.node(name).configFile().toString();
        TestCluster.await("the status of all nodes")
                .untilAsserted(() -> assertThat(Programs.runHere(new StatusCommand(), "--cluster", file))
                        .containsPattern("BROKER NAME +LEADER +n0 +n1 +n2 +n3 +n4")
                        .contains("the cluster can tolerate the failure of any one node")
                        .doesNotContain("not asked", "not queried", "would become unavailable"));
    }

    /// Each node stores four of six new messages.
    private static void requireEvenGrowth(TestCluster cluster, SendingApplication traffic) throws Exception {
        var before = stored(cluster);
        for (int i = 0; i < 5; i++) Sends.awaitMore(traffic, "broker-f");
        var grown = stored(cluster);
        grown.replaceAll((node, bytes) -> bytes - before.getOrDefault(node, 0L));
        long average = grown.values().stream().mapToLong(Long::longValue).sum() / grown.size();
        assertThat(grown.values()).allSatisfy(bytes -> assertThat(bytes).isCloseTo(average, withinPercentage(10)));
    }

    private static Map<String, Long> stored(TestCluster cluster) throws Exception {
        var stored = new TreeMap<String, Long>();
        for (var node : cluster.plan().nodes()) {
            var logs = cluster.replications(node.name());
            assertThat(logs)
                    .as(node.name())
                    .hasSize(6)
                    .filteredOn(log -> log.end() > 0)
                    .hasSize(4);
            stored.put(node.name(), logs.stream().mapToLong(ShardReport::end).sum());
        }
        return stored;
    }
}
