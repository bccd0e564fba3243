// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trijet.harness.machine.BackgroundCommand;
import io.trijet.harness.machine.Prerequisite;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.client.Clients;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.traffic.Sends;
import io.trijet.integration.traffic.ServerLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One of a node's four event loops hangs while the others run, and no watchdog kills the node. Needs root.
@Tag("long")
@Tag("needs:strace")
final class BlockedLoopTest {
    private static final SendingApplication.Pace PACE =
            new SendingApplication.Pace(2, Duration.ofMillis(10), OptionalInt.of(1_000));

    private final String topic = Clients.unique("blocked");

    @TempDir
    private Path directory;

    @Test
    void a_broker_name_on_another_loop_of_that_node_gets_a_leader_that_clients_can_reach() throws Exception {
        assumeTrue(Prerequisite.STRACE.isMet(), Prerequisite.STRACE.text());
        try (var cluster = TestCluster.raft().onServers().start()) {
            var brokerNames = cluster.plan().brokerNames();
            cluster.createTopic(topic, 4);
            var load = ServerLoad.on(cluster);
            try (var traffic = cluster.send(topic, PACE)) {
                Sends.awaitFromEach(traffic, brokerNames);
                load.during(() -> {
                    var before = cluster.leader(brokerNames.getFirst());

                    var blocker =
                            blockLastLoop(cluster.process(before.node().name()).pid());
                    try {
                        assertThat(cluster.awaitLeaderAfter(brokerNames.getFirst(), before)
                                        .node())
                                .isNotEqualTo(before.node());
                        Sends.awaitMore(traffic, brokerNames);
                    } finally {
                        blocker.end();
                    }
                });

                traffic.stop();
                cluster.bringBack();
                cluster.requireSound(topic, traffic.acknowledged());
                load.requireSound();
            }
        }
    }

    /// That is the loop of the last broker name.
    private BackgroundCommand blockLastLoop(long pid) throws IOException {
        try (var threads = Files.list(Path.of("/proc/" + pid + "/task"))) {
            for (var thread : threads.toList())
                if (name(thread).matches("lane-\\d+-4"))
                    return BackgroundCommand.start(
                            directory.resolve("strace.log"),
                            List.of(
                                    "strace",
                                    "-p",
                                    thread.getFileName().toString(),
                                    "-e",
                                    "inject=/epoll:delay_enter=600s"));
        }
        throw new AssertionError("process " + pid + " has no fourth event loop");
    }

    /// Empty for a thread that has ended.
    private static String name(Path thread) throws IOException {
        try {
            return Files.readString(thread.resolve("comm")).strip();
        } catch (NoSuchFileException _) {
            return "";
        }
    }
}
