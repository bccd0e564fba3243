// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.NodeApiClient;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.protocol.RequestCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node under a watchdog whose log holds more state than the heap that its launcher chose.
@Tag("long")
@Tag("patient")
final class OutgrownHeapTest {
    @Test
    void the_watchdog_starts_the_node_again_with_the_heap_that_it_needs(@TempDir Path directory) throws Exception {
        try (var nodes = TestCluster.of(ClusterMode.SINGLE, 1)
                        .patient()
                        .startedBy(Programs.node("-Xmx512m"))
                        .start();
                var http = new NodeApiClient()) {
            var node = nodes.node("n0");
            storeValues(node);
            nodes.kill("n0");
            // Without a checkpoint, nothing shows the state's size before the node applies its log.
            try (var checkpoints = Files.list(node.data().resolve("group-0/checkpoints"))) {
                for (var file : checkpoints.toList()) Files.delete(file);
            }

            var log = directory.resolve("server.log");
            var chosen = Programs.node("-XX:MaxDirectMemorySize=192m", "-Xmx96m", "-Dtrijet.heap.ceiling=512m");
            var parent = new ProcessBuilder(chosen.line(
                            "server", "--watchdog", "-c", node.configFile().toString()))
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            try {
                TestCluster.await("a larger heap")
                        .untilAsserted(() -> assertThat(log)
                                .content()
                                .containsSubsequence("heap is too small", "heap raised for the stored state"));
                TestCluster.await("the node to serve").until(() -> http.isServing(node));
            } finally {
                parent.destroy();
                parent.waitFor();
            }
        }
    }

    /// 75 MiB.
    private static void storeValues(NodePlan node) throws IOException {
        var value = "ω".repeat(4096);
        try (var client = new RawClient(node.namesrv())) {
            for (int stored = 0; stored < 9_500; stored += 100) {
                var namespace = "ns" + stored;
                PoppingGroup.requireDone(client.pipeline(
                        100,
                        key -> RawClient.request(
                                RequestCode.PUT_KV_CONFIG,
                                new byte[0],
                                "namespace",
                                namespace,
                                "key",
                                "k" + key,
                                "value",
                                value)));
            }
        }
    }
}
