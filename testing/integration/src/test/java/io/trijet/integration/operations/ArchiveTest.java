// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.NodePlan;
import io.trijet.integration.client.Clients;
import io.trijet.integration.client.Received;
import io.trijet.integration.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A topic for audits that is kept for a month: the nodes have little of it, and an S3 server the rest.
@Tag("long")
@Tag("patient")
final class ArchiveTest {
    private static final int PAYLOAD_BYTES = 10_000;

    private final String topic = Clients.unique("audit");
    private final List<String> sent = new ArrayList<>();
    private final Random random = new Random(1);

    @TempDir
    private Path directory;

    @Test
    void consumers_read_on_from_the_archive_while_a_leader_dies_and_the_archive_fails() throws Exception {
        try (S3Server archive = new S3Server();
                TestCluster cluster = TestCluster.raft()
                        .patient()
                        .brokerNames(1)
                        .with(settings(archive))
                        .start()) {
            try (Clients clients = new Clients(cluster.namesrv())) {
                DefaultMQProducer producer = clients.producer();
                clients.createKeptTopic(topic);
                sendUntilArchived(producer, archive, 3);
                awaitGone(cluster);
                Received received = read(clients);
                received.await(10);
                cluster.kill(cluster.leader(cluster.plan().brokerNames().getFirst())
                        .node()
                        .name());
                assertAllCame(received);

                // The log stays for those who are away.
                cluster.bringBack();
                archive.stop();
                sendUntilWarned(producer, cluster);
                int before = archive.objects();
                archive.start();
                sendUntilArchived(producer, archive, before + 1);
                assertAllCame(read(clients));
            }
            assertNoSecretIsLogged(cluster);
        }
    }

    private Map<String, String> settings(S3Server archive) throws IOException {
        Path secret = directory.resolve("secret");
        Files.createFile(secret, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(secret, S3Server.SECRET);
        Map<String, String> settings = archive.settings(secret);
        settings.put("segment-size", "1MiB");
        settings.put("retention-size", "1MiB");
        settings.put("archive-after", "1KiB");
        return settings;
    }

    private void sendUntilArchived(DefaultMQProducer producer, S3Server archive, int objects) {
        Awaitility.await("archived messages")
                .atMost(TestCluster.PATIENCE)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> {
                    send(producer);
                    return archive.objects() >= objects;
                });
    }

    private void send(DefaultMQProducer producer) throws Exception {
        MessageQueue queue = producer.fetchPublishMessageQueues(topic).getFirst();
        for (int i = 0; i < 10; i++) {
            String number = "message " + sent.size();
            Message message = new Message(topic, body(number));
            assertThat(producer.send(message, queue).getSendStatus()).isEqualTo(SendStatus.SEND_OK);
            sent.add(number);
        }
    }

    /// The number, and what clients cannot compress.
    private byte[] body(String number) {
        byte[] body = new byte[PAYLOAD_BYTES];
        random.nextBytes(body);
        byte[] text = (number + "\n").getBytes(UTF_8);
        System.arraycopy(text, 0, body, 0, text.length);
        return body;
    }

    /// The nodes have the index of what is archived, and not the messages.
    private static void awaitGone(TestCluster cluster) {
        Awaitility.await("disks without archived messages")
                .atMost(TestCluster.PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .until(() -> {
                    for (NodePlan node : cluster.plan().nodes())
                        if (smallFiles(node.data().resolve("group-0/kept")) < 3) return false;
                    return true;
                });
    }

    private static long smallFiles(Path kept) throws IOException {
        long count = 0;
        try (Stream<Path> files = Files.list(kept)) {
            for (Path file : files.toList()) if (Files.size(file) < 100_000) count++;
        }
        return count;
    }

    private Received read(Clients clients) throws Exception {
        Received received = new Received();
        clients.consume(Clients.unique("auditors"), topic, received.orderly());
        return received;
    }

    /// Each is stored once, and they come in order. A failover may deliver some again.
    private void assertAllCame(Received received) {
        received.await(sent.size());
        assertThat(received.distinct())
                .extracting(message -> new String(message.getBody(), UTF_8).split("\n", 2)[0])
                .isEqualTo(sent);
    }

    private void sendUntilWarned(DefaultMQProducer producer, TestCluster cluster) {
        Awaitility.await("a warning").atMost(TestCluster.PATIENCE).until(() -> {
            send(producer);
            var leader = cluster.leader(cluster.plan().firstBrokerName()).node().name();
            return cluster.get(leader, "/health/ready")
                    .toString()
                    .contains("the archive s3://audits/test/ has been failing");
        });
    }

    private static void assertNoSecretIsLogged(TestCluster cluster) throws IOException {
        for (NodePlan node : cluster.plan().nodes())
            assertThat(node.lastLogLines(1 << 20)).isNotEmpty().noneMatch(line -> line.contains(S3Server.SECRET));
    }
}
