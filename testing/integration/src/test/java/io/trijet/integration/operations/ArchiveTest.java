// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.NodeApiClient;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.integration.client.Clients;
import io.trijet.integration.client.Received;
import io.trijet.integration.cluster.RaftCluster;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.protocol.route.BrokerData;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A topic for audits that is kept for a month: the nodes have little of it, and an S3 server the rest.
final class ArchiveTest {
    private static final int PAYLOAD_BYTES = 10_000;
    private static final Duration ASK = Duration.ofSeconds(5);

    private final String topic = Clients.unique("audit");
    private final List<String> sent = new ArrayList<>();
    private final Random random = new Random(1);

    @TempDir
    private Path directory;

    @Test
    void consumers_read_on_from_the_archive_while_a_leader_dies_and_the_archive_fails() throws Exception {
        try (S3Server archive = new S3Server();
                RaftCluster cluster = RaftCluster.start(1, TestCluster.nodeCommand(), settings(archive))) {
            try (Clients clients = new Clients(namesrv(cluster))) {
                DefaultMQProducer producer = clients.producer();
                keepForAMonth(clients, producer);
                sendUntilArchived(producer, archive, 3);
                awaitGone(cluster);
                Received received = read(clients);
                received.await(10);
                cluster.kill(cluster.leader(cluster.plan().groups().getFirst()).node());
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

    private static String namesrv(RaftCluster cluster) {
        return cluster.plan().nodes().stream().map(NodePlan::namesrvAddress).collect(Collectors.joining(";"));
    }

    private void keepForAMonth(Clients clients, DefaultMQProducer producer) throws Exception {
        TopicConfig config = new TopicConfig(topic, 1, 1);
        config.setAttributes(Map.of("+reserve.time", "720"));
        for (BrokerData broker :
                clients.admin().examineBrokerClusterInfo().getBrokerAddrTable().values())
            clients.admin().createAndUpdateTopicConfig(broker.selectBrokerAddr(), config);
        Awaitility.await("the topic's route")
                .atMost(TestCluster.PATIENCE)
                .ignoreExceptions()
                .until(() -> !producer.fetchPublishMessageQueues(topic).isEmpty());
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

    /// A message that was not acknowledged is sent again: then it may be there twice.
    private void send(DefaultMQProducer producer) throws Exception {
        MessageQueue queue = producer.fetchPublishMessageQueues(topic).getFirst();
        for (int i = 0; i < 10; i++) {
            String number = "message " + sent.size();
            Message message = new Message(topic, body(number));
            Awaitility.await(number)
                    .atMost(TestCluster.PATIENCE)
                    .pollDelay(Duration.ZERO)
                    .ignoreExceptions()
                    .until(() -> producer.send(message, queue).getSendStatus() == SendStatus.SEND_OK);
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
    private static void awaitGone(RaftCluster cluster) {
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
        var consumer = clients.pushConsumer(Clients.unique("auditors"));
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener(received.orderly());
        consumer.start();
        return received;
    }

    /// In order; some may have come twice.
    private void assertAllCame(Received received) {
        Awaitility.await("all messages")
                .atMost(TestCluster.PATIENCE)
                .untilAsserted(() -> assertThat(received.bodies().stream()
                                .map(body -> body.substring(0, body.indexOf('\n')))
                                .distinct()
                                .toList())
                        .isEqualTo(sent));
    }

    private void sendUntilWarned(DefaultMQProducer producer, RaftCluster cluster) throws Exception {
        try (NodeApiClient http = new NodeApiClient()) {
            Awaitility.await("a warning")
                    .atMost(TestCluster.PATIENCE)
                    .pollInterval(Duration.ofMillis(100))
                    .ignoreExceptions()
                    .until(() -> {
                        send(producer);
                        for (NodePlan node : cluster.plan().nodes())
                            if (cluster.process(node).isAlive()
                                    && http.get(node, "/health/ready", ASK)
                                            .toString()
                                            .contains("the archive s3://audits/test/ has failed")) return true;
                        return false;
                    });
        }
    }

    private static void assertNoSecretIsLogged(RaftCluster cluster) throws IOException {
        for (NodePlan node : cluster.plan().nodes())
            assertThat(node.lastLogLines(1 << 20)).isNotEmpty().noneMatch(line -> line.contains(S3Server.SECRET));
    }
}
