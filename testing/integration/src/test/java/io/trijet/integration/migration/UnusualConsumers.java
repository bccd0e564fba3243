// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.client.Clients;
import io.trijet.integration.client.Received;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.protocol.body.TopicStats;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.name.Names;
import io.trijet.tools.cli.Connections;
import java.util.List;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.remoting.protocol.heartbeat.MessageModel;

/// A broadcasting consumer, and a group whose messages all end as dead letters: no broker's lag shows either.
final class UnusualConsumers {
    /// The caller creates it.
    static final String POISON = "poison";
    private static final List<String> BODIES = List.of("small", "large" + " ".repeat(10_000));

    private final String topic;
    private final Received broadcast = new Received();
    private final String failing = Clients.unique("failing");

    /// Returns once both have got messages; somebody sends to `topic`.
    UnusualConsumers(Clients clients, String topic) throws Exception {
        this.topic = topic;
        var everybody = clients.pushConsumer(Clients.unique("everybody"));
        everybody.setMessageModel(MessageModel.BROADCASTING);
        everybody.subscribe(topic, "*");
        everybody.registerMessageListener(broadcast.concurrently());
        everybody.start();
        var failed = new Received();
        var consumer = clients.pushConsumer(failing);
        consumer.setMaxReconsumeTimes(0);
        consumer.subscribe(POISON, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (batch, _) -> {
            failed.add(batch);
            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
        });
        consumer.start();
        var producer = clients.producer();
        for (var body : BODIES) producer.send(new Message(POISON, body.getBytes(UTF_8)));
        failed.await(BODIES.size());
        broadcast.await(1);
    }

    /// Once nothing is sent any more, and the dead letters were copied.
    void requireAllAt(TestCluster cluster) throws Exception {
        // The others may have taken the addresses of the old name servers.
        var nameServer = cluster.plan().nodes().getLast().namesrvAddress();
        var admin = Connections.admin(nameServer);
        long stored = admin.topicStats(topic).values().stream()
                .mapToLong(queue -> queue.maxOffset() - queue.minOffset())
                .sum();
        TestCluster.await("the broadcasting consumer to have all that was sent here")
                .untilAsserted(() -> assertThat(broadcast.distinct())
                        .filteredOn(message -> !message.getBrokerName().equals(OldCluster.BROKER))
                        .hasSize((int) stored));
        var letters = Names.deadLetterTopic(failing);
        assertThat(admin.topicStats(letters).values().stream()
                        .mapToLong(TopicStats.QueueRange::maxOffset)
                        .sum())
                .isEqualTo(BODIES.size());
        try (var clients = new Clients(nameServer)) {
            assertThat(clients.read(letters).awaitBodies(BODIES))
                    .allMatch(letter -> POISON.equals(letter.getProperty(PropertyNames.RETRY_TOPIC)));
        }
    }
}
