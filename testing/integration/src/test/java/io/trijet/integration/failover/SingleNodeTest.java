// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.integration.client.Clients;
import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.traffic.ServerLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `single`: one node, one disk, and what was acknowledged is on it.
@Tag("long")
@Tag("patient")
final class SingleNodeTest {
    private final String topic = Clients.unique("single");

    @Test
    void everything_acknowledged_is_there_after_kill_dash_nine_and_restart() throws Exception {
        try (TestCluster cluster =
                TestCluster.of(ClusterMode.SINGLE, 1).onServers().start()) {
            try (Clients clients = new Clients(cluster.namesrv())) {
                DefaultMQProducer producer = clients.producer();
                for (int i = 0; i < 500; i++) producer.send(new Message(topic, ("m" + i).getBytes(UTF_8)));
            }
            var load = ServerLoad.on(cluster);
            load.during(() -> cluster.kill("n0"));
            cluster.startAndAwait("n0");
            assertHas(cluster, 500);
            load.requireSound();
        }
    }

    /// What a node still has and its cluster does not: here the cluster has lost all.
    @Test
    void messages_are_read_from_a_stopped_nodes_log_and_sent_again(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = TestCluster.of(ClusterMode.SINGLE, 1).start()) {
            try (Clients clients = new Clients(cluster.namesrv())) {
                DefaultMQProducer producer = clients.producer();
                for (int i = 0; i < 20; i++)
                    producer.send(new Message(topic, "tag", "k" + i, ("m" + i).getBytes(UTF_8)));
            }
            cluster.kill("n0");
            Path saved = directory.resolve("messages.jsonl");
            String data = cluster.node("n0").data().toString();
            assertThat(run(Programs.node().line("log", "messages", data), saved))
                    .isZero();
            cluster.wipe("n0");
            cluster.startAndAwait("n0");
            Path reported = directory.resolve("told");
            int exitCode = run(send(cluster, "--file=" + saved), reported);
            assertThat(exitCode).as(Files.readString(reported)).isZero();
            assertThat(Files.readString(reported)).contains("resent 20 messages");
            assertHas(cluster, 20);
        }
    }

    @Test
    void the_send_command_outlasts_a_node_that_does_not_answer_for_seconds(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = TestCluster.of(ClusterMode.SINGLE, 1).start()) {
            cluster.process("n0").pause();
            Path reported = directory.resolve("told");
            Process sending = start(send(cluster, "--topic=" + topic), reported);
            assertThat(sending.waitFor(7, TimeUnit.SECONDS)).isFalse();
            cluster.process("n0").resume();
            int exitCode = sending.waitFor();
            assertThat(exitCode).as(Files.readString(reported)).isZero();
        }
    }

    private static List<String> send(TestCluster cluster, String what) {
        return Programs.line("tools", "send", what, "--namesrv=" + cluster.namesrv());
    }

    private static int run(List<String> command, Path output) throws Exception {
        return start(command, output).waitFor();
    }

    private static Process start(List<String> command, Path output) throws IOException {
        return new ProcessBuilder(command)
                .redirectOutput(output.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    private void assertHas(TestCluster cluster, int messages) throws Exception {
        try (Clients clients = new Clients(cluster.namesrv())) {
            var received = clients.read(topic);
            received.await(messages);
            assertThat(received.bodies())
                    .containsExactlyInAnyOrderElementsOf(
                            IntStream.range(0, messages).mapToObj(i -> "m" + i).toList());
        }
    }
}
