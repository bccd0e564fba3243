// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.traffic.Sends;
import io.trijet.integration.traffic.ServerLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A node of a formed cluster gets another address, with its disk or with a new one, as `docs/operations.md` says.
@Tag("long")
final class MovedNodeTest {
    private static final SendingApplication.Pace PACE =
            new SendingApplication.Pace(2, Duration.ofMillis(10), OptionalInt.of(1_000));

    private static void move(TestCluster cluster, NodePlan moved) throws IOException {
        String from = moved.name() + "@127.0.0.1:";
        for (NodePlan node : cluster.plan().nodes()) {
            String text = Files.readString(node.configFile());
            assertThat(text).contains(from);
            Files.writeString(node.configFile(), text.replace(from, moved.name() + "@127.0.0.2:"));
        }
        String own = Files.readString(moved.configFile());
        Files.writeString(moved.configFile(), own.replace("member-listen = 127.0.0.1:", "member-listen = 127.0.0.2:"));
    }

    private static void restart(TestCluster cluster, String name, boolean isDiskNew, SendingApplication traffic)
            throws Exception {
        assertThat(cluster.process(name).stop(TestCluster.PATIENCE)).isTrue();
        if (isDiskNew) cluster.wipe(name);
        cluster.startAndAwait(name);
        Sends.awaitMore(traffic);
    }

    /// In `order`: the node that moves is the second.
    @ParameterizedTest
    @CsvSource({"n0 n2 n1, false", "n2 n1 n0, true"})
    void a_node_moves_to_another_address_while_clients_go_on(String order, boolean isDiskNew) throws Exception {
        List<String> names = List.of(order.split(" "));
        try (TestCluster cluster = TestCluster.raft().onServers().start()) {
            cluster.createTopic("moving", 4);
            var load = ServerLoad.on(cluster);
            try (SendingApplication traffic = cluster.send("moving", PACE)) {
                move(cluster, cluster.node(names.get(1)));
                // One load for both steps: between them, the first node routes to an address that is not yet in use.
                load.during(() -> {
                    restart(cluster, names.get(0), false, traffic);
                    restart(cluster, names.get(1), isDiskNew, traffic);
                });
                load.during(() -> restart(cluster, names.get(2), false, traffic));
                // Without the node that moved there would be no majority.
                cluster.kill(names.getFirst());
                Sends.awaitMore(traffic);
                cluster.startAndAwait(names.getFirst());
                traffic.stop();
                cluster.requireSound("moving", traffic.acknowledged());
                load.requireSound();
            }
        }
    }
}
