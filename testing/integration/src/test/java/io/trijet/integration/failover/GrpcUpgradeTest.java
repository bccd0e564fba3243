// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.earlier.EarlierBuild;
import io.trijet.harness.rounds.Polling;
import io.trijet.integration.client.GrpcClients;
import io.trijet.integration.cluster.AdminSession;
import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.traffic.GrpcTraffic;
import io.trijet.integration.traffic.ServerLoad;
import io.trijet.integration.tree.SourceTree;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A cluster of a released version gets this one, node by node, under official clients of version 5. Needs this
/// repository's history; the released version is built once, which takes minutes.
@Tag("long")
final class GrpcUpgradeTest {

    /// A released node can exit when more than 1,024 sends to one broker name wait for their acknowledgement.
    private static final int IN_FLIGHT = 2_700;

    @TempDir
    private Path directory;

    private static AdminSession.Commands releasedCommands(String commit, TestCluster cluster) throws Exception {
        var launcher = EarlierBuild.of(SourceTree.root(), commit).directory().resolve("trijet");
        return arguments -> {
            var line = new ArrayList<>(List.of(arguments));
            line.addFirst(launcher.toString());
            line.addAll(List.of("--namesrv", cluster.namesrv()));
            return Programs.run(line);
        };
    }

    /// That release defaults to one event loop, and can corrupt responses with several.
    @Test
    void an_upgrade_from_level_3_is_invisible_to_clients_and_keeps_receipt_handles_valid() throws Exception {
        upgrade("4880c55b", 3, /* onServers= */ false, /* rollsBack= */ false);
    }

    @Test
    void an_upgrade_from_level_4_is_invisible_to_clients_and_keeps_receipt_handles_valid() throws Exception {
        upgrade("0b7947a4", 4, /* onServers= */ true, /* rollsBack= */ false);
    }

    @Test
    void an_upgrade_from_level_5_and_the_rollback_of_a_node_are_invisible_to_clients() throws Exception {
        upgrade("56fc0ad9", 5, /* onServers= */ false, /* rollsBack= */ true);
    }

    private static void during(Optional<ServerLoad> load, Polling.Work<Exception> step) throws Exception {
        if (load.isPresent()) load.get().during(step);
        else step.run();
    }

    /// A restart of a node with this version or the released one.
    private record Restart(int nodeIndex, boolean isCurrent) {}

    private void upgrade(String commit, int level, boolean onServers, boolean rollsBack) throws Exception {
        var versions = new NodeVersions(commit, directory);
        var restarts = new ArrayList<>(List.of(new Restart(0, true), new Restart(1, true), new Restart(2, true)));
        if (rollsBack) restarts.addAll(List.of(new Restart(0, false), new Restart(0, true)));
        var setup = TestCluster.raft().startedBy(versions.command()).with(GrpcTraffic.SETTINGS);
        try (var cluster = (onServers ? setup.onServers() : setup).start();
                var clients = new GrpcClients(cluster.plan().grpcEndpoints(), true)) {
            new AdminSession(cluster, cluster::trijetHere, "on-released").run(directory);
            cluster.createTopic("held", 1);
            GrpcClients.awaitFirstSends(cluster.plan().grpcEndpoints(), "held");
            var consumer = clients.simpleConsumer("holders", "held", FilterExpression.SUB_ALL);
            var held = new ArrayList<MessageView>();
            TestCluster.await("a message").until(() -> held.addAll(consumer.receive(1, Duration.ofHours(1))));

            Optional<ServerLoad> load = onServers ? Optional.of(ServerLoad.on(cluster, IN_FLIGHT)) : Optional.empty();
            try (var traffic = GrpcTraffic.start(cluster)) {
                traffic.awaitMore();
                for (var restart : restarts) {
                    versions.select(restart.isCurrent);
                    var node = cluster.plan().nodes().get(restart.nodeIndex);
                    during(load, () -> {
                        assertThat(cluster.trijetHere("node", "drain", node.name()))
                                .startsWith("0 ");
                        cluster.kill(node.name());
                    });
                    cluster.bringBack();
                    GrpcClients.awaitFirstSends(node.grpcAddress(), "held");
                    traffic.awaitMore();
                }
                assertThat(cluster.get("n0", "/v1/replication")
                                .path("featureLevel")
                                .asInt())
                        .isEqualTo(level);
                new AdminSession(cluster, cluster::trijetHere, "on-unfinished").run(directory);
                during(
                        load,
                        () -> assertThat(cluster.trijetHere("upgrade", "--finish"))
                                .startsWith("0 "));
                traffic.awaitMore();
                traffic.requireUndisturbed();
            }

            // A handle that is not valid any more throws.
            consumer.changeInvisibleDuration(held.getFirst(), Duration.ofHours(1));
            consumer.ack(held.getFirst());
            if (load.isPresent()) load.get().requireSound();
            // The commands of level 3 lack some of the session's options.
            if (level > 3) new AdminSession(cluster, releasedCommands(commit, cluster), "by-released").run(directory);
        }
    }
}
