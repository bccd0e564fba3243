// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.NodeProcess;
import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.TestCluster;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The heap, checkpoint and snapshot of a node with hundreds of thousands of messages in flight.
@Tag("long")
@Tag("patient")
final class LargeStateTest {
    @Test
    @Tag("limit:max-invisible-per-group")
    void with_a_heap_of_one_gibibyte_a_group_reaches_the_default() throws Exception {
        try (var nodes = TestCluster.of(ClusterMode.SINGLE, 1)
                        .patient()
                        .startedBy(Programs.node("-Xmx1g", DefaultCluster.OPTIMIZING))
                        .start();
                var client = new RawClient(nodes.node("n0").broker())) {
            var group = new PoppingGroup(client, "orders", "billing");
            group.sendBacklog(1_010_000);

            var held = group.popUntilBusy();

            assertThat(held.size()).isBetween(1_000_000, 1_000_031);
            assertThat(group.pop().remark()).contains("max-invisible-per-group = 1000000");
            group.acknowledge(held.subList(0, 32));
            assertThat(PoppingGroup.held(group.pop()).getFirst().offset()).isEqualTo(held.size());
        }
    }

    /// With the longest names a checkpoint is more than twice as large as its state.
    @Test
    void a_large_checkpoint_reaches_a_new_disk_and_a_backup_and_names_the_heap_that_it_needs() throws Exception {
        try (var nodes = TestCluster.raft()
                .brokerNames(1)
                .patient()
                .startedBy(Programs.node(DefaultCluster.OPTIMIZING))
                .with("yield-when-slow", "false")
                .with("segment-size", "16MiB")
                .start()) {
            var leader = nodes.leader(nodes.plan().firstBrokerName()).node();
            var follower = nodes.node(leader.name().equals("n2") ? "n1" : "n2");

            try (var client = new RawClient(leader.broker())) {
                var group = new PoppingGroup(client, "t".repeat(127), "g".repeat(120));
                group.sendBacklog(500_000);
                group.fail(group.popUntilBusy().subList(0, 280_000));
            }
            TestCluster.await("a whole checkpoint")
                    .pollInterval(Duration.ofSeconds(2))
                    .until(() -> checkpointBytes(leader) > 80_000_000);
            assertThat(nodes.trijetHere("config", "set", "retention-size=16MiB", "--yes"))
                    .startsWith("0");
            TestCluster.await("the log's start to go")
                    .until(() -> nodes.replication(leader.name()).start() > 0);

            nodes.wipe(follower.name());
            nodes.startAndAwait(follower.name());
            nodes.awaitConverged("n0", "n1", "n2");
            assertThat(follower.logFile()).content().contains("restored=");
            nodes.kill(follower.name());

            var config = follower.configFile().toString();
            var tooSmall = Programs.node("-Xmx40m");
            var printed = Programs.run(tooSmall.line(
                    "server", "-c", config, "-Dmax-consumer-offsets=1", "-Dmax-registered-bytes=1MiB", "--print-heap"));
            var heap = printed.substring("0 ".length()).strip() + "m";
            assertThat(Programs.run(tooSmall.line("server", "-c", config)))
                    .startsWith("78")
                    .contains("start it with TRIJET_NODE_HEAP=" + heap);
            var process = NodeProcess.start(follower, Programs.node("-Xmx" + heap));
            try {
                TestCluster.await("a start with " + heap).until(() -> bodyBytes(follower, "/health/ready") >= 0);
            } finally {
                process.kill();
            }
        }
    }

    private static long checkpointBytes(NodePlan node) throws IOException {
        return bodyBytes(node, "/v1/backup/checkpoint?group=broker-a");
    }

    /// Throws for an error status.
    private static long bodyBytes(NodePlan node, String path) throws IOException {
        try (var in = URI.create("http://" + node.httpAddress() + path).toURL().openStream()) {
            return in.transferTo(OutputStream.nullOutputStream());
        }
    }
}
