// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.Leaders.Leader;
import io.trijet.harness.cluster.NodeApiClient;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.evidence.VerificationResult;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.cluster.ClusterSetup;
import io.trijet.integration.cluster.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The cluster that users get, for a test to put load on: three nodes with a heap of 256 MiB, three broker names,
/// `raft` and the default limits. An official producer sends to all broker names from start to end, so that
/// `requireUnharmed` has acknowledged messages to look for. Several tests can use one cluster in turn.
final class DefaultCluster implements AutoCloseable {
    /// Turns on a node's optimizing compiler, which pays off over hundreds of thousands of requests.
    static final String OPTIMIZING = "-XX:TieredStopAtLevel=4";

    private static final String TOPIC = "bystander";
    private static final SendingApplication.Pace PACE =
            new SendingApplication.Pace(1, Duration.ofMillis(50), OptionalInt.empty());

    private final TestCluster nodes;
    private final NodeApiClient http = new NodeApiClient();
    private final SendingApplication bystander;
    private final Map<String, Leader> firstLeaders;

    private DefaultCluster(TestCluster nodes) throws Exception {
        this.nodes = nodes;
        nodes.createTopic(TOPIC, 1);
        bystander = nodes.send(TOPIC, PACE);
        awaitSendToEachBrokerName();
        firstLeaders = leaders();
    }

    static DefaultCluster start() throws Exception {
        return start(TestCluster.raft());
    }

    /// For a test that needs other keys, such as `loops`.
    ///
    /// The nodes share their processors with the load, so the loaded one could transfer its leadership as a slow
    /// node. That is turned off, so each new term is an unplanned election.
    static DefaultCluster start(ClusterSetup setup) throws Exception {
        var nodes = setup.with("yield-when-slow", "false").start();
        try {
            return new DefaultCluster(nodes);
        } catch (Exception | AssertionError e) {
            nodes.close();
            throw e;
        }
    }

    TestCluster nodes() {
        return nodes;
    }

    /// The producer that sends beside the load.
    SendingApplication bystander() {
        return bystander;
    }

    /// The leader of the first broker name, which has the port `broker()` on every node.
    NodePlan leader() throws InterruptedException {
        return nodes.leader(nodes.plan().firstBrokerName()).node();
    }

    /// Connects to the first broker name on its leader.
    RawClient connect() throws IOException, InterruptedException {
        return new RawClient(leader().broker());
    }

    /// The sum of a metric's series that have all these labels, each written as `share="network"`. Fails if there is
    /// no such series.
    long metric(NodePlan node, String name, String... labels) throws IOException, InterruptedException {
        return (long) http.metrics(node)
                .lines()
                .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                .filter(line -> Stream.of(labels).allMatch(line::contains))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .reduce(Double::sum)
                .orElseThrow(
                        () -> new AssertionError(node.name() + " has no " + name + " " + String.join(",", labels)));
    }

    /// What a node holds in a share of its memory budget, such as `network`.
    long usedBytes(NodePlan node, String share) throws IOException, InterruptedException {
        return metric(node, "trijet_memory_used_bytes", "share=\"" + share + "\"");
    }

    /// Asserts that every node is alive, that each broker name accepts sends again, that there was no election since
    /// the start, and that every replica has all messages acknowledged to the bystander.
    void requireUnharmed() throws Exception {
        for (var node : nodes.plan().nodes())
            assertThat(nodes.process(node.name()).isAlive())
                    .as("%s is alive; its log ends with %s", node.name(), node.lastLogLines(4_000))
                    .isTrue();
        awaitSendToEachBrokerName();
        assertThat(leaders()).as("leaders and terms").isEqualTo(firstLeaders);
        var stored = VerificationResult.of(nodes.plan(), http, TOPIC, bystander.acknowledged());
        assertThat(stored.lost()).as("lost").isZero();
        assertThat(stored.replicasIdentical()).as("replicas are identical").isTrue();
    }

    private void awaitSendToEachBrokerName() {
        var before = bystander.byShard();
        for (var name : nodes.plan().brokerNames())
            TestCluster.await("a send to " + name)
                    .until(() -> bystander.byShard().getOrDefault(name, 0L) > before.getOrDefault(name, 0L));
    }

    private Map<String, Leader> leaders() throws InterruptedException {
        var leaders = new TreeMap<String, Leader>();
        for (var name : nodes.plan().brokerNames()) leaders.put(name, nodes.leader(name));
        return leaders;
    }

    @Override
    public void close() {
        bystander.close();
        http.close();
        nodes.close();
    }
}
