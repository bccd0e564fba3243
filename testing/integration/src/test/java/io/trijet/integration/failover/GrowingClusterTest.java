// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.answer.ReplicationReport.ShardReport;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.traffic.Sends;
import io.trijet.integration.traffic.ServerLoad;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// A cluster of three grows to five nodes, stands two dead ones, and shrinks to three others, under load, as
/// `docs/scaling.md` says.
@Tag("long")
final class GrowingClusterTest {
    private static final SendingApplication.Pace PACE =
            new SendingApplication.Pace(2, Duration.ofMillis(10), OptionalInt.of(1_000));

    private int deaths;

    @Test
    void a_cluster_grows_to_five_nodes_and_replaces_its_original_three_without_a_failed_send() throws Exception {
        try (TestCluster cluster = TestCluster.raft()
                .with("add-broker-names-after", "0s")
                .onServers()
                .start()) {
            cluster.createTopic("growing", 4);
            var load = ServerLoad.on(cluster);
            try (SendingApplication traffic = cluster.send("growing", PACE)) {
                List<String> added = cluster.add(2);
                for (String name : added) cluster.launch(name);
                assertThat(cluster.trijetHere("node", "add", "n3", "n4"))
                        .contains("node 'n3' is not in the cluster yet");
                load.during(() -> {
                    assertThat(cluster.trijetHere("node", "add", cluster.at("n3"), cluster.at("n4")))
                            .startsWith("0 ")
                            .contains("any 1 of them may fail", "each broker name is replicated on 3 nodes");
                    for (String name : added) cluster.awaitReady(name);
                });
                Sends.awaitMore(traffic);
                keepThreeCopies(cluster, traffic);

                load.during(() -> {
                    kill(cluster, "n0");
                    kill(cluster, "n1");
                    Sends.awaitMore(traffic);
                });
                assertThat(cluster.trijetHere("node", "remove", "n3", "n4", "--dry-run"))
                        .contains("n0 is down");
                assertThat(cluster.trijetHere("node", "remove", "n0", "n1", "n2", "--dry-run"))
                        .contains("two voters tolerate no failure");
                assertThat(cluster.trijetHere("node", "remove", "n0", "n1"))
                        .startsWith("0 ")
                        .contains("n2, n3, n4", "n0, n1 left");
                kill(cluster, "n2");
                String successor = cluster.add(1).getFirst();
                cluster.launch(successor);
                assertThat(cluster.trijetHere("node", "replace", "n2", "--with", cluster.at(successor), "--dry-run"))
                        .contains("voters would be: n3, n4, n5");
                load.during(() -> {
                    assertThat(cluster.trijetHere("node", "replace", "n2", "--with", cluster.at(successor)))
                            .startsWith("0 ")
                            .contains("voters: n3, n4, n5; any 1 of them may fail", "n2 left the cluster");
                    Sends.awaitMore(traffic);
                });
                traffic.stop();
                requireNoFailure(traffic);
                cluster.requireSound("growing", traffic.acknowledged(), "n3", "n4", "n5");
                load.requireSound("n3", "n4", "n5");
            }
        }
    }

    /// Each broker name but the first is on three nodes for a while, and clients of the other two notice nothing.
    private void keepThreeCopies(TestCluster cluster, SendingApplication traffic) throws Exception {
        List<String> without = new ArrayList<>();
        Awaitility.await("copies given up").atMost(TestCluster.PATIENCE).until(() -> {
            without.clear();
            for (NodePlan node : cluster.plan().nodes())
                if (cluster.replications(node.name()).getLast().end() == 0) without.add(node.name());
            return without.size() == 2;
        });
        for (String name : without) {
            cluster.awaitReady(name);
            // A page has the newest messages, which come from all broker names in turn.
            TestCluster.await("messages of all broker names in the console of " + name)
                    .untilAsserted(() -> assertThat(cluster.get(name, "/v1/console/messages?topic=growing")
                                    .findValues("group"))
                            .extracting(JsonNode::asString)
                            .contains("broker-a", "broker-b", "broker-c"));
        }
        describeAndDeleteGroup(cluster, without.getFirst());
        Sends.awaitMore(traffic);
        requireNoFailure(traffic);
        assertThat(cluster.trijetHere("node", "copies", "all"))
                .startsWith("0 ")
                .contains("replicated on all nodes", "broker name broker-c: n0, n1, n2, n3, n4");
    }

    /// `node` lacks a replica of one broker name.
    private void describeAndDeleteGroup(TestCluster cluster, String node) throws Exception {
        assertThat(cluster.trijetHere("group", "create", "failing")).startsWith("0 ");
        cluster.createTopic("%DLQ%failing", 1);
        assertThat(cluster.trijet("send", "%DLQ%failing", "--body", "x", "--count", "9"))
                .startsWith("0 ");
        TestCluster.await("the dead letters of all broker names at " + node)
                .untilAsserted(() -> assertThat(cluster.get(node, "/v1/console/consumer?name=failing")
                                .path("deadLetters")
                                .asInt())
                        .isEqualTo(9));

        assertThat(cluster.trijetHere("group", "delete", "failing")).startsWith("0 ");
        TestCluster.await("a deletion in the history, and no creation after it")
                .untilAsserted(() -> assertThat(cluster.get(node, "/v1/console/history")
                                .path("events")
                                .findValues("text"))
                        .extracting(JsonNode::asString)
                        .contains("group failing deleted")
                        .containsOnlyOnce("group failing created or changed"));
    }

    /// As with `kubectl scale`: nobody types a command until one is to go.
    @Test
    void two_nodes_join_by_themselves_and_one_that_was_removed_does_not_come_back() throws Exception {
        try (TestCluster cluster = TestCluster.raft().start()) {
            cluster.createTopic("growing", 4);
            try (SendingApplication traffic = cluster.send("growing", PACE)) {
                assertThat(cluster.trijetHere("node", "copies", "5")).startsWith("0 ");
                List<String> added = cluster.add(2, "join = auto");
                for (String name : added) cluster.launch(name);
                for (String name : added) cluster.awaitReady(name);
                awaitVoters(cluster, "n0", "n1", "n2", "n3", "n4");
                kill(cluster, "n0");
                Awaitility.await("a broker name that n1 does not lead")
                        .atMost(TestCluster.PATIENCE)
                        .until(() -> leadsAny(cluster, "n2") || leadsAny(cluster, "n3") || leadsAny(cluster, "n4"));
                Sends.awaitMore(traffic, cluster.plan().brokerNames());
                kill(cluster, "n1");
                Sends.awaitMore(traffic);
                for (String name : List.of("n0", "n1")) cluster.startAndAwait(name);

                kill(cluster, "n4");
                cluster.wipe("n4");
                cluster.startAndAwait("n4");
                awaitVoters(cluster, "n0", "n1", "n2", "n3", "n4");

                assertThat(cluster.trijetHere("node", "remove", "n3", "n4", "--linger", "3"))
                        .startsWith("0 ")
                        .contains("n3, n4 left");
                cluster.kill("n4");
                cluster.wipe("n4");
                cluster.launch("n4");
                TestCluster.await("told why it waits")
                        .until(() -> unready(cluster.node("n4")).contains("trijet node add n4@"));
                awaitVoters(cluster, "n0", "n1", "n2");
                Sends.awaitMore(traffic);
                traffic.stop();
                requireNoFailure(traffic);
                cluster.requireSound("growing", traffic.acknowledged(), "n0", "n1", "n2");
            }
        }
    }

    private static boolean leadsAny(TestCluster cluster, String node) throws Exception {
        return cluster.replications(node).stream().anyMatch(ShardReport::leads);
    }

    private static void awaitVoters(TestCluster cluster, String... names) {
        Awaitility.await("these vote: " + List.of(names))
                .atMost(TestCluster.PATIENCE)
                .untilAsserted(() -> {
                    for (JsonNode group : cluster.get("n2", "/v1/voters").path("groups"))
                        assertThat(group.path("voters"))
                                .extracting(JsonNode::asString)
                                .containsExactly(names);
                });
    }

    private static String unready(NodePlan node) throws Exception {
        try (var client = HttpClient.newHttpClient()) {
            var request = HttpRequest.newBuilder(URI.create("http://" + node.httpAddress() + "/health/ready"));
            return client.send(request.build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    private void kill(TestCluster cluster, String name) throws Exception {
        cluster.kill(name);
        deaths++;
    }

    private void requireNoFailure(SendingApplication traffic) {
        Sends.requireNoneFailed(traffic, deaths * (PACE.threads() - 1));
    }
}
