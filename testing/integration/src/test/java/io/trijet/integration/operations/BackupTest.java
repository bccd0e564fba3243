// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.ClusterMode;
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
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.protocol.route.BrokerData;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `trijet backup` of a cluster under way, and `trijet restore` once all of its nodes are lost. The topic is kept
/// longer than the log, which no longer has its first messages.
final class BackupTest {
    private static final int COUNT = 60;

    private final String topic = Clients.unique("kept");
    private final String group = Clients.unique("readers");
    private final Map<String, String> bodies = new TreeMap<>();
    private String firstId = "";

    @TempDir
    private Path directory;

    @Test
    void a_cluster_that_lost_all_nodes_comes_back_with_messages_topics_groups_and_offsets() throws Exception {
        try (TestCluster cluster = TestCluster.startIn(
                directory.resolve("cluster"),
                ClusterMode.RAFT,
                3,
                TestCluster.nodeCommand(),
                "segment-size = 1MiB",
                "retention-size = 1MiB")) {
            cluster.awaitFirstSend();
            try (Clients clients = new Clients(cluster.namesrv())) {
                keepForAMonth(clients);
                DefaultMQProducer producer = clients.producer();
                send(producer);
                clients.endWithoutLag(read(clients, group, COUNT), topic);
                moveLogsOn(clients, producer);
                assertFirstIsFound(cluster);
                assertThat(backUp(cluster)).contains("is whole");
                cluster.kill("n0");
                send(producer);
                assertThat(backUp(cluster)).contains("is whole");
                awaitLag(clients, COUNT);
            }
            BackupCommands.startAnew(cluster, directory.resolve("backup"));
            try (Clients clients = new Clients(cluster.namesrv())) {
                awaitLag(clients, COUNT);
                Received received = new Received();
                read(clients, Clients.unique("others"), received).shutdown();
                assertThat(received.messages().stream()
                                .collect(Collectors.toMap(
                                        message -> place(
                                                message.getBrokerName(),
                                                message.getQueueId(),
                                                message.getQueueOffset()),
                                        message -> new String(message.getBody(), UTF_8),
                                        (first, _) -> first)))
                        .isEqualTo(bodies);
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
        for (BrokerData broker :
                clients.admin().examineBrokerClusterInfo().getBrokerAddrTable().values())
            clients.admin().createAndUpdateTopicConfig(broker.selectBrokerAddr(), config);
    }

    /// Sends other messages until the logs begin after all that were sent before.
    private static void moveLogsOn(Clients clients, DefaultMQProducer producer) {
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
                    return clients.admin().examineTopicStats(others).getOffsetTable().values().stream()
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

    private DefaultMQPushConsumer read(Clients clients, String reader, int count) throws Exception {
        Received received = new Received();
        DefaultMQPushConsumer consumer = read(clients, reader, received);
        received.await(count);
        return consumer;
    }

    private DefaultMQPushConsumer read(Clients clients, String reader, Received received) throws Exception {
        DefaultMQPushConsumer consumer = clients.pushConsumer(reader);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener(received.concurrently());
        consumer.start();
        received.await(bodies.size());
        return consumer;
    }

    /// Waits until the cluster says that the group has not read so many messages of the topic. A broker name that
    /// has no leader at the moment is missing in what the client adds up.
    private void awaitLag(Clients clients, long messages) {
        Awaitility.await("the lag of the group")
                .atMost(TestCluster.PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(clients.admin()
                                .examineConsumeStats(group, topic)
                                .computeTotalDiff())
                        .isEqualTo(messages));
    }

    private String backUp(TestCluster cluster) throws IOException, InterruptedException {
        return BackupCommands.backUp(cluster.plan(), directory.resolve("backup"));
    }
}
