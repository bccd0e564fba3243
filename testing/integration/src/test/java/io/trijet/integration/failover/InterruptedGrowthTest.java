// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import static io.trijet.integration.cluster.NodeCommands.at;
import static io.trijet.integration.cluster.NodeCommands.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.answer.NodeAccount.GroupAccount;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.protocol.Permission;
import io.trijet.tools.cli.Connections;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// A leader is replaced in a cluster with three copies, and nodes are killed while that goes on. Takes minutes:
/// `docs/testing.md` has the command.
@Tag("growth")
final class InterruptedGrowthTest {
    private static final SendingApplication.Pace PACE =
            new SendingApplication.Pace(2, Duration.ofMillis(10), 20_000, OptionalInt.empty());
    private static final Duration LEAVES_WITHIN = Duration.ofMinutes(5);

    private final List<Long> deathsNanos = new ArrayList<>();

    @Test
    void the_change_ends_without_its_command_whoever_dies() throws Exception {
        var directory = Files.createTempDirectory("trijet-growing");
        try (var cluster = TestCluster.startIn(directory, ClusterMode.RAFT, 3);
                var commands = Executors.newVirtualThreadPerTaskExecutor()) {
            TestCluster.writeArgumentFiles(directory);
            cluster.awaitFirstSend();
            Connections.admin(cluster.namesrv()).createTopic("growing", 4, Permission.READ_WRITE);
            assertThat(node(cluster, "copies", "3")).startsWith("0 ");
            try (var traffic = SendingApplication.start(cluster.namesrv(), "growing", SentMessageId.newRun(), PACE)) {
                cluster.add(1);
                var replace = commands.submit(() -> node(cluster, "replace", "n2", "--with", at(cluster, "n3")));
                await("the wish", () -> members(cluster).contains("n3"));
                // The new node does not run yet, and the old one goes on.
                for (var name : cluster.plan().groups()) Sends.awaitMore(traffic, name);
                kill(cluster, "n0");
                assertThat(replace.get()).as("it has lost its node").doesNotStartWith("0 ");
                cluster.startAndAwait("n0");

                cluster.launch("n3");
                await(
                        "a part of the log",
                        () -> cluster.replications("n3").stream()
                                .mapToLong(GroupAccount::end)
                                .anyMatch(end -> end > 0));
                kill(cluster, "n3");
                Sends.awaitMore(traffic);
                // It may vote by now: without it no other node may fail.
                cluster.startAndAwait("n3");
                Sends.awaitMore(traffic);
                kill(cluster, "n0");
                cluster.launch("n0");

                await("n2 to leave", () -> members(cluster).equals(List.of("n0", "n1", "n3")));
                kill(cluster, "n2");
                Sends.awaitMore(traffic);
                traffic.stop();
                cluster.awaitConverged("n0", "n1", "n3");
                cluster.requireSound("growing", traffic, "n0", "n1", "n3");
                Sends.requireNoneFailedButAt(deathsNanos, traffic, PACE.threads());
            }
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
        deathsNanos.add(System.nanoTime());
    }
}
