// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.ClusterDirectory;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.ShortProcess;
import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// `trijet backup` and `trijet restore`, as operators call them.
public final class BackupCommands {
    private BackupCommands() {}

    /// Returns what the command said.
    public static String backUp(ClusterPlan plan, Path backup) throws IOException, InterruptedException {
        var urls = plan.nodeUrls();
        return run("backup", backup.toString(), "--url", urls);
    }

    /// Into the empty data directories of all nodes. They are to be started then.
    private static void restore(ClusterPlan plan, Path backup) throws IOException, InterruptedException {
        var arguments = new ArrayList<>(List.of("restore", backup.toString()));
        for (var node : plan.nodes()) {
            // A restored cluster gets an id of its own.
            var lines = Files.readAllLines(node.configFile());
            lines.removeIf(line -> line.startsWith("cluster-id"));
            Files.write(node.configFile(), lines);
            arguments.addAll(List.of("-c", node.configFile().toString()));
        }
        run(arguments.toArray(String[]::new));
    }

    /// All nodes lose their disks, get the backup, and are ready again.
    public static void startAnew(TestCluster cluster, Path backup) throws Exception {
        for (var node : cluster.plan().nodes()) cluster.kill(node.name());
        startFrom(cluster, backup);
    }

    /// Replaces the data of nodes that do not run with the backup, and waits until they are ready.
    static void startFrom(TestCluster cluster, Path backup) throws Exception {
        for (var node : cluster.plan().nodes()) ClusterDirectory.deleteTree(node.data());
        restore(cluster.plan(), backup);
        cluster.bringBack();
    }

    private static String run(String... arguments) throws IOException, InterruptedException {
        var process = ShortProcess.run(Programs.node().line(arguments), TestCluster.PATIENCE);
        assertThat(process.succeeded()).as(process.output()).isTrue();
        return process.output();
    }
}
