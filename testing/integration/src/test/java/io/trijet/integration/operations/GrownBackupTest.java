// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.cluster.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A backup that was begun with three nodes goes on after the cluster has grown, when no node has all broker names.
@Tag("long")
@Tag("patient")
final class GrownBackupTest {
    private static final String TOPIC = "growing";
    private static final List<String> NAMES =
            List.of("broker-a", "broker-b", "broker-c", "broker-d", "broker-e", "broker-f");

    /// Until the names come, until producers may know them, and until these ask for routes.
    private static final Duration USED_WITHIN = Duration.ofMinutes(4);

    @TempDir
    private Path backup;

    @Test
    void five_nodes_with_six_broker_names_are_restored_on_three() throws Exception {
        var traffic = growAndBackUp();

        try (var restored =
                TestCluster.raft().brokerNames(NAMES.size()).growing().patient().format()) {
            BackupCommands.startFrom(restored, backup);

            restored.requireSound(TOPIC, traffic.acknowledged(), "n0", "n1", "n2");
            try (var again = send(restored)) {
                awaitSendsToAll(again);
            }
        }
    }

    private SendingApplication growAndBackUp() throws Exception {
        try (var cluster = TestCluster.raft()
                .patient()
                .growing()
                .with("add-broker-names-after", "2s")
                .start()) {

            cluster.createTopic(TOPIC, 4);
            try (var traffic = send(cluster)) {
                assertThat(BackupCommands.backUp(cluster.plan(), backup)).contains("is complete");
                for (var name : cluster.add(2)) cluster.launch(name);
                assertThat(cluster.trijetHere("node", "add", cluster.at("n3"), cluster.at("n4")))
                        .startsWith("0 ");
                awaitSendsToAll(traffic);
                traffic.stop();
                cluster.kill("n1");
                assertThat(BackupCommands.backUp(cluster.plan(), backup)).contains("is complete");
                return traffic;
            }
        }
    }

    private static SendingApplication send(TestCluster cluster) throws Exception {
        var pace = new SendingApplication.Pace(1, Duration.ofMillis(50), OptionalInt.empty());
        return cluster.send(TOPIC, pace);
    }

    private static void awaitSendsToAll(SendingApplication traffic) {
        Awaitility.await("sends to all broker names")
                .atMost(USED_WITHIN)
                .until(() -> traffic.byShard().keySet().containsAll(NAMES));
    }
}
