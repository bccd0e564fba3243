// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.client.Clients;
import io.trijet.integration.client.MqAdmin;
import io.trijet.integration.client.Received;
import io.trijet.integration.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.protocol.route.BrokerData;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `trijet backup` of a cluster under way, and `trijet restore` once all of its nodes are lost. The topic is kept
/// longer than the log, which no longer has its first messages.
@Tag("long")
@Tag("patient")
final class BackupTest {
    private static final int COUNT = 60;

    private final String topic = Clients.unique("kept");
    private final String brokerName = Clients.unique("readers");
    private final Map<String, String> bodies = new TreeMap<>();
    private String firstId = "";

    @TempDir
    private Path directory;

    @Test
    void a_cluster_that_lost_all_nodes_comes_back_with_messages_topics_groups_and_offsets() throws Exception {
        try (TestCluster cluster = TestCluster.raft()
                .patient()
                .with("segment-size", "1MiB")
                .with("retention-size", "1MiB")
                .start()) {
            long read;
            long stored;
            try (Clients clients = new Clients(cluster.namesrv())) {
                keepForAMonth(clients);
                DefaultMQProducer producer = clients.producer();
                send(producer);
                read = stored(clients);
                var first = new Received();
                var consumer = clients.consume(brokerName, topic, first.concurrently());
                first.await((int) read);
                clients.endWithoutLag(consumer, topic);
                moveLogsOn(clients, producer);
                assertFirstIsFound(cluster);
                assertThat(backUp(cluster)).contains("is complete");
                cluster.killLeader("broker-a");
                send(producer);
                assertThat(backUp(cluster)).contains("is complete");
                stored = stored(clients);
                awaitLag(clients, stored - read);
            }
            BackupCommands.startAnew(cluster, directory.resolve("backup"));
            try (Clients clients = new Clients(cluster.namesrv())) {
                awaitLag(clients, stored - read);
                var received = clients.read(topic);
                received.await((int) stored);
                assertThat(received.messages().stream()
                                .collect(Collectors.toMap(
                                        message -> place(
                                                message.getBrokerName(),
                                                message.getQueueId(),
                                                message.getQueueOffset()),
                                        message -> new String(message.getBody(), UTF_8),
                                        (first, _) -> first)))
                        .containsAllEntriesOf(bodies)
                        .hasSize((int) stored);
                assertFirstIsFound(cluster);
                send(clients.producer());
            }
        }
    }

    /// By its id, although the log no longer has it.
    private void assertFirstIsFound(TestCluster cluster) {
        assertThat(MqAdmin.run(cluster.namesrv(), "queryMsgByUniqueKey -t " + topic + " -i " + firstId))
                .contains("CommitLog Offset", firstId);
    }

    private void keepForAMonth(Clients clients) throws Exception {
        TopicConfig config = new TopicConfig(topic);
        config.setAttributes(Map.of("+reserve.time", "720"));
        var admin = clients.admin();
        for (BrokerData broker :
                admin.examineBrokerClusterInfo().getBrokerAddrTable().values())
            admin.createAndUpdateTopicConfig(broker.selectBrokerAddr(), config);
    }

    /// Sends other messages until the logs begin after all that were sent before.
    private static void moveLogsOn(Clients clients, DefaultMQProducer producer) throws Exception {
        var admin = clients.admin();
        String others = Clients.unique("others");
        // Clients compress what they send.
        byte[] body = new byte[100_000];
        new Random(1).nextBytes(body);
        Awaitility.await("logs that have moved on")
                .atMost(TestCluster.PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .until(() -> {
                    for (int i = 0; i < 20; i++) producer.send(new Message(others, body));
                    return admin.examineTopicStats(others).getOffsetTable().values().stream()
                            .allMatch(queue -> queue.getMinOffset() > 0);
                });
    }

    private static String place(String broker, int queue, long offset) {
        return broker + "/" + queue + "/" + offset;
    }

    /// Sends until so many more are acknowledged, and notes where each is.
    private void send(DefaultMQProducer producer) {
        int wanted = bodies.size() + COUNT;
        Awaitility.await("acknowledged sends")
                .atMost(TestCluster.PATIENCE)
                .pollInterval(Duration.ofMillis(1))
                .ignoreExceptions()
                .until(() -> {
                    String body = "message " + bodies.size();
                    SendResult result = producer.send(new Message(topic, body.getBytes(UTF_8)));
                    MessageQueue queue = result.getMessageQueue();
                    if (firstId.isEmpty()) firstId = result.getMsgId();
                    if (result.getSendStatus() == SendStatus.SEND_OK)
                        bodies.put(place(queue.getBrokerName(), queue.getQueueId(), result.getQueueOffset()), body);
                    return bodies.size() >= wanted;
                });
    }

    /// How many messages the topic has: a send that was not acknowledged may be among them.
    private long stored(Clients clients) throws Exception {
        var admin = clients.admin();
        var queues = TestCluster.await("the queues of all broker names")
                .until(
                        () -> admin.examineTopicStats(topic).getOffsetTable(),
                        table -> table.keySet().stream()
                                        .map(MessageQueue::getBrokerName)
                                        .distinct()
                                        .count()
                                == 3);
        return queues.values().stream().mapToLong(queue -> queue.getMaxOffset()).sum();
    }

    /// Waits until the cluster says that the group has not read so many messages of the topic. A broker name that
    /// has no leader at the moment is missing in what the client adds up.
    private void awaitLag(Clients clients, long messages) throws Exception {
        var admin = clients.admin();
        TestCluster.await("the lag of the group")
                .untilAsserted(() -> assertThat(
                                admin.examineConsumeStats(brokerName, topic).computeTotalDiff())
                        .isEqualTo(messages));
    }

    private String backUp(TestCluster cluster) throws IOException, InterruptedException {
        return BackupCommands.backUp(cluster.plan(), directory.resolve("backup"));
    }
}
