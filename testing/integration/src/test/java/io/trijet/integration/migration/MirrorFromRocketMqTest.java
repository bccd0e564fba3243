// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.client.Clients;
import io.trijet.integration.client.Received;
import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.SharedCluster;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.protocol.Permission;
import io.trijet.tools.cli.Connections;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.rocketmq.common.message.Message;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `trijet mirror` from Apache RocketMQ, as a process that is killed while it copies.
@Tag("long")
final class MirrorFromRocketMqTest {
    private static final int BATCHES = 20;
    private static final int MESSAGES = 100 * BATCHES;

    private final String topic = Clients.unique("mirrored");

    @TempDir
    private Path directory;

    @Test
    void a_killed_mirror_goes_on_without_a_gap_and_in_order() throws Exception {

        try (var old = OldCluster.start();
                var there = new Clients(old.nameServer());
                var here = new Clients(SharedCluster.namesrv())) {
            old.admin().createTopic(topic, 1, Permission.READ_WRITE);
            Connections.admin(SharedCluster.namesrv()).createTopic(topic, 1, Permission.READ_WRITE);
            send(there);
            var received = consume(here);

            var slow = mirror(old, "--bytes-per-second", "20000");
            try {
                received.await(1);
            } finally {
                slow.destroyForcibly().waitFor();
            }
            assertThat(received.messages()).hasSizeLessThan(MESSAGES);
            assertThat(mirror(old, "--once").waitFor())
                    .as(Files.readString(directory.resolve("mirror.log")))
                    .isZero();

            var numbers =
                    IntStream.range(0, MESSAGES).mapToObj(Integer::toString).toList();
            Awaitility.await("every message, the first time in order")
                    .atMost(TestCluster.PATIENCE)
                    .untilAsserted(() -> assertThat(received.bodies().stream()
                                    .map(String::strip)
                                    .distinct())
                            .containsExactlyElementsOf(numbers));
        }
    }

    private void send(Clients clients) throws Exception {
        var producer = clients.producer();
        for (int batch = 0; batch < BATCHES; batch++) {
            var messages = IntStream.range(100 * batch, 100 * (batch + 1))
                    .mapToObj(number -> new Message(topic, (number + " ".repeat(1_000)).getBytes(UTF_8)))
                    .toList();
            // The old broker refuses some while it is busy.
            Awaitility.await()
                    .atMost(TestCluster.PATIENCE)
                    .ignoreExceptions()
                    .until(() -> producer.send(messages) != null);
        }
    }

    private Received consume(Clients clients) throws Exception {
        var received = new Received();
        clients.consume(Clients.unique("reader"), topic, received.orderly());
        return received;
    }

    private Process mirror(OldCluster old, String... options) throws Exception {
        var line = new ArrayList<>(
                List.of("mirror", "--from", old.nameServer(), "--to", SharedCluster.namesrv(), "--topics", topic));
        line.addAll(List.of(options));
        return new ProcessBuilder(Programs.line("tools", line.toArray(String[]::new)))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("mirror.log").toFile())
                .start();
    }
}
