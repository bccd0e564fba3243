// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.cluster.SharedCluster;
import io.trijet.integration.cluster.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageConst;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The remoting push consumer, whose mode an operator changes while it runs.
@Tag("long")
@Tag("patient")
final class PopModeTest {
    private final String topic = Clients.unique("modes");
    private final String group = Clients.unique("modes");
    private final Received received = new Received();
    private final List<String> sent = new ArrayList<>();

    @Test
    void a_consumer_pulls_then_pops_then_pulls_and_misses_nothing() throws Exception {
        assertThat(mqadmin("updateTopic -c DefaultCluster -t " + topic + " -r 2 -w 2"))
                .contains("success");
        try (var clients = new Clients(SharedCluster.namesrv())) {
            var producer = clients.producer();
            var consumer = clients.pushConsumer(group);
            consumer.setClientRebalance(false);
            consumer.setPopInvisibleTime(5_000);
            consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
            consumer.subscribe(topic, "*");
            consumer.registerMessageListener(received.concurrently());
            consumer.start();
            sendUntil(false, producer, consumer);
            for (var mode : List.of("POP", "PULL")) {
                assertThat(mqadmin("setConsumeMode -c DefaultCluster -t " + topic + " -g " + group + " -m " + mode))
                        .contains("success");
                sendUntil(mode.equals("POP"), producer, consumer);
            }
            Awaitility.await("every message to be consumed")
                    .atMost(TestCluster.PATIENCE)
                    .untilAsserted(() -> assertThat(received.bodies()).containsAll(sent));
        }
    }

    private static String mqadmin(String command) {
        return MqAdmin.run(SharedCluster.namesrv(), command);
    }

    /// Sends until 30 more messages have come in this mode. The consumer asks for its mode every 20 s by itself.
    private void sendUntil(boolean arePopped, DefaultMQProducer producer, DefaultMQPushConsumer consumer) {
        long wanted = count(arePopped) + 30;
        Awaitility.await(arePopped ? "popped messages" : "pulled messages")
                .atMost(TestCluster.PATIENCE)
                .pollInterval(Duration.ofMillis(50))
                .pollInSameThread()
                .until(() -> {
                    sent.add("message " + sent.size());
                    producer.send(new Message(topic, sent.getLast().getBytes(UTF_8)));
                    if (sent.size() % 20 == 0) rebalance(consumer);
                    return count(arePopped) >= wanted;
                });
    }

    @SuppressWarnings("deprecation") // The client has no other way to ask at once.
    private static void rebalance(DefaultMQPushConsumer consumer) {
        consumer.getDefaultMQPushConsumerImpl().getmQClientFactory().rebalanceImmediately();
    }

    private long count(boolean arePopped) {
        return received.messages().stream()
                .filter(message -> (message.getProperty(MessageConst.PROPERTY_POP_CK) != null) == arePopped)
                .count();
    }
}
