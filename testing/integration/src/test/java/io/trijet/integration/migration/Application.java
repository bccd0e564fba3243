// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trijet.integration.client.Clients;
import io.trijet.integration.cluster.TestCluster;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.awaitility.Awaitility;

/// An official producer that sends without a break, and a consumer that reads it, as a name server sends them.
final class Application implements AutoCloseable {
    /// Instead of half a minute, so that a test is short.
    private static final int ROUTES_EVERY_MILLIS = 1_000;
    /// Leaves the processors to the clusters.
    private static final long PAUSE_NANOS = 10_000_000;

    private final DefaultMQProducer producer = new DefaultMQProducer(Clients.unique("producer"));
    private final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(Clients.unique("consumer"));
    private final String topic;
    private final Thread thread = Thread.ofVirtual().unstarted(this::send);
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<String> consumed = ConcurrentHashMap.newKeySet();
    private final Map<String, Integer> sentTo = new ConcurrentHashMap<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private volatile boolean isOver;

    private Application(String topic) {
        this.topic = topic;
    }

    static Application start(String nameServer, String topic) throws MQClientException {
        var started = new Application(topic);
        for (var client : List.of(started.producer, started.consumer)) {
            client.setNamesrvAddr(nameServer);
            client.setInstanceName(Clients.unique("moving"));
            client.setPollNameServerInterval(ROUTES_EVERY_MILLIS);
        }
        started.consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        started.consumer.subscribe(topic, "*");
        started.consumer.registerMessageListener((MessageListenerConcurrently) (batch, _) -> {
            for (var message : batch) started.consumed.add(new String(message.getBody(), UTF_8));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        started.consumer.start();
        started.producer.start();
        started.thread.start();
        return started;
    }

    private void send() {
        for (int number = 0; !isOver; number++) {
            LockSupport.parkNanos(PAUSE_NANOS);
            var body = "message " + number;
            try {
                var result = producer.send(new Message(topic, body.getBytes(UTF_8)));
                if (result.getSendStatus() == SendStatus.SEND_OK) acknowledged.add(body);
                else failures.add(body + ": " + result.getSendStatus());
                sentTo.merge(result.getMessageQueue().getBrokerName(), 1, Integer::sum);
            } catch (Exception e) {
                failures.add(body + ": " + e);
            }
        }
    }

    /// Of this broker name.
    int sentTo(String broker) {
        return sentTo.getOrDefault(broker, 0);
    }

    /// Waits until so many more were acknowledged by each of these.
    void awaitMore(int count, List<String> brokers) {
        for (var broker : brokers) {
            int wanted = sentTo(broker) + count;
            Awaitility.await(count + " more messages to " + broker)
                    .atMost(TestCluster.PATIENCE)
                    .until(() -> sentTo(broker) >= wanted);
        }
    }

    List<String> failures() {
        return List.copyOf(failures);
    }

    /// Sends nothing more, and waits until all that was acknowledged is consumed.
    void finish() throws InterruptedException {
        isOver = true;
        thread.join();
        Awaitility.await("every acknowledged message to be consumed")
                .atMost(TestCluster.PATIENCE)
                .until(this::missing, Set::isEmpty);
    }

    private Set<String> missing() {
        var missing = new TreeSet<>(acknowledged);
        missing.removeAll(consumed);
        return missing;
    }

    @Override
    public void close() {
        isOver = true;
        producer.shutdown();
        consumer.shutdown();
    }
}
