// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.api.answer.ReplicationReport.ShardReport;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.cluster.ClusterSetup;
import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.traffic.Sends;
import io.trijet.integration.traffic.ServerLoad;
import io.trijet.integration.tree.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The drill of `docs/zones.md`, with its commands as they stand there: n0 and n1 are in one zone, n2 in another.
@Tag("long")
final class ZonesPageTest {
    private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

    private static List<String> blocks() throws IOException {
        var blocks = BLOCK.matcher(Files.readString(SourceTree.root().resolve("docs/zones.md")))
                .results()
                .map(block -> block.group(1))
                .toList();
        assertThat(blocks).hasSize(5);
        return blocks;
    }

    private static ClusterSetup inTwoZones() {
        return TestCluster.raft().with(Map.of("ack-zones", "2", "zone", "east", "zone@n2", "west"));
    }

    /// What each command prints, all of which must end with 0.
    private static String type(TestCluster cluster, String block) throws Exception {
        var printed = new StringBuilder();
        for (var line : block.lines().toList()) {
            var arguments = line.substring("trijet ".length()).replaceFirst(" > .*", "");
            var said = cluster.trijet(arguments.split(" ", -1));
            assertThat(said).as(line).startsWith("0 ");
            printed.append(said);
        }
        return printed.toString();
    }

    @Test
    void the_larger_zone_acknowledges_alone_after_zone_relax_until_zone_enforce() throws Exception {
        var blocks = blocks();
        try (var cluster = inTwoZones().start()) {
            cluster.createTopic("drill", 1);
            assertThat(type(cluster, blocks.get(0)))
                    .contains(
                            "zone east must not fail now",
                            "without zone west, sends to broker-a, broker-b, broker-c fail")
                    .doesNotContain("can tolerate the failure of any one node");

            cluster.kill("n2");
            for (var node : List.of("n0", "n1")) cluster.awaitDown(node, "n2");
            assertThat(cluster.trijet("send", "--topic", "drill"))
                    .startsWith("1 ")
                    .contains("acknowledged 0");
            assertThat(cluster.trijetHere("status")).contains("no replica outside zone east is reachable");
            assertThat(type(cluster, blocks.get(1))).contains("acknowledged 1");
            assertThat(cluster.trijetHere("zone", "enforce")).startsWith("75 ");

            cluster.launch("n2");
            assertThat(type(cluster, blocks.get(2)))
                    .contains("n0, n1, n2: an acknowledgement needs two zones", "acknowledged 1");
            assertThat(cluster.trijetHere("status")).doesNotContain("relaxed");
        }
    }

    @Test
    void after_a_recovery_that_loses_messages_no_command_hides_that(@TempDir Path directory) throws Exception {
        try (var cluster = TestCluster.raft().start()) {
            cluster.createTopic("drill", 1);
            assertThat(cluster.trijet("send", "--topic", "drill", "--count", "3"))
                    .startsWith("0 ");
            cluster.kill("n2");
            for (var node : List.of("n0", "n1")) cluster.awaitDown(node, "n2");
            assertThat(cluster.trijet("send", "--topic", "drill", "--count", "90"))
                    .startsWith("0 ");
            assertThat(backup(cluster, "n0", directory)).startsWith("0 ");
            for (var node : List.of("n0", "n1")) cluster.kill(node);
            cluster.launch("n2");
            TestCluster.await("a refusal that programs can read")
                    .untilAsserted(() -> assertThat(cluster.trijetHere("recover", "-o", "json"))
                            .startsWith("77 ")
                            .containsPattern("\"mayLose\" ?: ?true"));
            assertThat(cluster.trijetHere("recover", "--keep", "n9")).startsWith("2 ");

            assertThat(cluster.trijetHere("recover", "--broker-name", "broker-b", "--accept-data-loss"))
                    .startsWith("0 ");
            TestCluster.await("a warning")
                    .untilAsserted(() -> assertThat(cluster.trijet("consume", "--topic", "drill", "--idle", "1"))
                            .contains("no leader for broker-a, broker-c"));

            for (var node : List.of("n0", "n1")) cluster.launch(node);
            assertThat(cluster.trijet("status", "--watch", "--exit-when-healthy"))
                    .startsWith("0 ");
            assertThat(backup(cluster, "n2", directory))
                    .startsWith("78 ")
                    .contains("forced recovery", "empty directory");
            cluster.kill("n0");
            assertThat(Programs.run(Programs.line(
                            "server",
                            "log",
                            "messages",
                            cluster.node("n0").data().toString(),
                            "--diverged")))
                    .contains("broker-b also has truncated tails: use --broker-number 1");
        }
    }

    private static String backup(TestCluster cluster, String node, Path directory) throws Exception {
        return Programs.run(Programs.line(
                "server",
                "backup",
                directory.toString(),
                "-c",
                cluster.node(node).configFile().toString()));
    }

    @Test
    void the_smaller_zone_continues_alone_after_a_forced_recovery_and_loses_nothing() throws Exception {
        var blocks = blocks();
        try (var cluster = inTwoZones().onServers().start()) {
            cluster.createTopic("drill", 1);
            cluster.createTopic("orders", 1);
            assertThat(cluster.trijetHere("recover")).startsWith("77 ").contains("every broker name has a leader");
            var load = ServerLoad.on(cluster);
            try (var traffic = cluster.send(
                    "orders", new SendingApplication.Pace(2, Duration.ofMillis(5), OptionalInt.of(1_000)))) {
                Sends.awaitFromEach(traffic, cluster.plan().brokerNames());
                load.during(() -> {
                    for (var node : List.of("n0", "n1")) cluster.kill(node);
                });

                assertThat(type(cluster, blocks.get(3)))
                        .contains(
                                "n2 would become the leader: n2 has every message that was acknowledged in two zones",
                                "broker-a was recovered by n2",
                                "add '--without n0,n1' to your usual",
                                "server n2 ",
                                "acknowledged 1")
                        .doesNotContain("server n0", "server n1");
                Sends.awaitMore(traffic, cluster.plan().brokerNames());
                assertThat(cluster.trijetHere("status")).contains("had a forced recovery");

                cluster.wipe("n0");
                for (var node : List.of("n0", "n1")) cluster.launch(node);
                assertThat(type(cluster, blocks.get(4))).contains("acknowledged 1");
                traffic.stop();
                assertThat(cluster.trijetHere("status"))
                        .contains("zone east must not fail now")
                        .doesNotContain("had a forced recovery", "performed a forced recovery");
                cluster.requireSound("orders", traffic.acknowledged());
                load.requireSound();
            }
        }
    }

    @Test
    void leadership_follows_the_settings_and_a_new_nodes_zone_is_listed() throws Exception {
        try (var cluster = TestCluster.raft().patient().with("zone", "east").start()) {
            assertThat(cluster.trijetHere("config", "set", "may-lead=false", "--node", "n1"))
                    .startsWith("0 ");
            TestCluster.await("n1 to lead nothing")
                    .until(() -> cluster.replications("n1").stream().noneMatch(ShardReport::leads));
            TestCluster.await("n1 to be avoided")
                    .untilAsserted(() -> assertThatThrownBy(() -> cluster.get("n1", "/health/clients"))
                            .hasMessageContaining("other nodes serve clients better"));
            assertThatNoException().isThrownBy(() -> cluster.get("n1", "/health/clients?avoided=ok"));

            var file = cluster.node(cluster.add(1).getFirst()).configFile();
            Files.writeString(file, Files.readString(file).replace("zone = east", "zone = west"));
            cluster.launch("n3");
            assertThat(cluster.trijetHere("node", "add", cluster.at("n3"))).startsWith("0 ");

            TestCluster.await("its zone in the list")
                    .untilAsserted(() -> assertThat(cluster.get("n0", "/v1/voters")
                                    .path("racks")
                                    .toString())
                            .contains("\"node\":\"n3\",\"rack\":\"west\""));
            assertThat(cluster.trijetHere("config", "set", "leader-zones=west")).startsWith("0 ");
            TestCluster.await("n3 to lead all that it keeps")
                    .untilAsserted(() -> assertThat(cluster.replications("n3"))
                            .anyMatch(ShardReport::leads)
                            .allMatch(shard -> shard.leads() || shard.role().equals("none")));
        }
    }
}
