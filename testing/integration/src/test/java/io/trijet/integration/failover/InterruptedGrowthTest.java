// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.answer.ReplicationReport.ShardReport;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.traffic.Sends;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// A leader is replaced in a cluster with three copies, and nodes are killed while that goes on.
@Tag("long")
@Tag("patient")
final class InterruptedGrowthTest {
    private static final SendingApplication.Pace PACE =
            new SendingApplication.Pace(2, Duration.ofMillis(40), OptionalInt.empty());
    /// Fills the logs, so that the new node is still copying them when it is killed.
    private static final SendingApplication.Pace FILLING =
            new SendingApplication.Pace(2, Duration.ofMillis(10), 20_000, OptionalInt.empty());
    private static final Duration LEAVES_WITHIN = Duration.ofMinutes(5);

    private int deaths;

    @Test
    void a_node_replacement_completes_by_itself_although_nodes_are_killed() throws Exception {
        try (var cluster = TestCluster.raft().patient().start();
                var commands = Executors.newVirtualThreadPerTaskExecutor()) {

            cluster.createTopic("growing", 4);
            assertThat(cluster.trijetHere("node", "copies", "3")).startsWith("0 ");
            try (var traffic = cluster.send("growing", FILLING)) {
                cluster.add(1);
                var replace =
                        commands.submit(() -> cluster.trijetHere("node", "replace", "n2", "--with", cluster.at("n3")));
                await("the wish", () -> members(cluster).contains("n3"));
                // The new node does not run yet, and the old one goes on.
                Sends.awaitMore(traffic, cluster.plan().brokerNames());
                kill(cluster, "n0");
                assertThat(replace.get()).as("it has lost its node").doesNotStartWith("0 ");
                cluster.startAndAwait("n0");

                cluster.launch("n3");
                await(
                        "a part of the log",
                        () -> cluster.replications("n3").stream()
                                .mapToLong(ShardReport::end)
                                .anyMatch(end -> end > 0));
                kill(cluster, "n3");
                Sends.awaitMore(traffic);
                // It may vote by now: without it no other node may fail.
                cluster.startAndAwait("n3");
                Sends.awaitMore(traffic);
                kill(cluster, "n0");
                cluster.launch("n0");

                cluster.awaitReady("n0");
                traffic.stop();
                awaitRemoval(cluster);
                cluster.requireSound("growing", traffic.acknowledged(), "n0", "n1", "n3");
                Sends.requireNoneFailed(traffic, deaths * (FILLING.threads() - 1));
            }
        }
    }

    /// The cluster completes the removal only after 150 s, in which a light load is enough.
    private static void awaitRemoval(TestCluster cluster) throws Exception {
        try (var traffic = cluster.send("growing", PACE)) {
            await("n2 to leave", () -> members(cluster).equals(List.of("n0", "n1", "n3")));
            cluster.kill("n2");
            Sends.awaitMore(traffic);
            traffic.stop();
            cluster.requireSound("growing", traffic.acknowledged(), "n0", "n1", "n3");
            Sends.requireNoneFailed(traffic, PACE.threads() - 1);
        }
    }

    private static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what).atMost(LEAVES_WITHIN).ignoreExceptions().until(condition);
    }

    private static List<String> members(TestCluster cluster) throws Exception {
        return texts(cluster.get("n1", "/v1/voters").path("members"));
    }

    private static List<String> texts(JsonNode array) {
        return array.valueStream().map(JsonNode::asString).toList();
    }

    private void kill(TestCluster cluster, String name) throws Exception {
        cluster.kill(name);
        deaths++;
    }
}
