// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trijet.integration.client.Clients;
import io.trijet.integration.cluster.TestCluster;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.awaitility.Awaitility;

/// An official producer that numbers the messages of each key, and a consumer that reads them in order.
final class OrderedApplication implements AutoCloseable {
    private static final int KEYS = 8;
    /// Leaves the processors to the clusters.
    private static final long PAUSE_NANOS = 20_000_000;

    private final DefaultMQProducer producer = new DefaultMQProducer(Clients.unique("ordered-producer"));
    private final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(Clients.unique("ordered-consumer"));
    private final Thread thread = Thread.ofVirtual().unstarted(this::send);
    private final String topic;
    private final Map<Integer, Integer> sent = new ConcurrentHashMap<>();
    private final Map<Integer, Integer> consumed = new ConcurrentHashMap<>();
    private final Queue<String> outOfOrder = new ConcurrentLinkedQueue<>();
    private volatile boolean isOver;

    private OrderedApplication(String topic) {
        this.topic = topic;
    }

    /// With the clients' default settings.
    static OrderedApplication start(String nameServer, String topic) throws MQClientException {
        return start(nameServer, topic, new ClientConfig().getPollNameServerInterval());
    }

    /// The same with clients that ask for routes each second.
    static OrderedApplication startLookingOften(String nameServer, String topic) throws MQClientException {
        return start(nameServer, topic, 1_000);
    }

    private static OrderedApplication start(String nameServer, String topic, int routesEveryMillis)
            throws MQClientException {
        var started = new OrderedApplication(topic);
        for (var client : List.of(started.producer, started.consumer)) {
            client.setNamesrvAddr(nameServer);
            client.setInstanceName(Clients.unique("ordered"));
            client.setPollNameServerInterval(routesEveryMillis);
        }
        started.consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        started.consumer.subscribe(topic, "*");
        started.consumer.registerMessageListener((MessageListenerOrderly) (batch, _) -> {
            for (var message : batch) started.take(new String(message.getBody(), UTF_8));
            return ConsumeOrderlyStatus.SUCCESS;
        });
        started.consumer.start();
        started.producer.start();
        started.thread.start();
        return started;
    }

    /// A message may come twice, but never after a later one for the first time.
    private void take(String body) {
        var parts = body.split(" ", -1);
        int key = Integer.parseInt(parts[0]);
        int number = Integer.parseInt(parts[1]);
        int before = consumed.getOrDefault(key, 0);
        if (number > before + 1) outOfOrder.add("key " + key + ": " + number + " after " + before);
        consumed.merge(key, number, Math::max);
    }

    /// What was not acknowledged is sent again, until it is.
    private void send() {
        for (int count = 0; !isOver; count++) {
            LockSupport.parkNanos(PAUSE_NANOS);
            int key = count % KEYS;
            int number = sent.getOrDefault(key, 0) + 1;
            if (isSent(key, number)) sent.put(key, number);
            else count--;
        }
    }

    private boolean isSent(int key, int number) {
        try {
            producer.send(
                    new Message(topic, (key + " " + number).getBytes(UTF_8)),
                    (queues, _, wanted) -> queues.get((Integer) wanted % queues.size()),
                    key);
            return true;
        } catch (Exception _) {
            return false;
        }
    }

    List<String> outOfOrder() {
        return List.copyOf(outOfOrder);
    }

    /// Sends nothing more, and waits until everything is consumed.
    void finish() throws InterruptedException {
        isOver = true;
        thread.join();
        Awaitility.await("every ordered message to be consumed")
                .atMost(TestCluster.PATIENCE)
                .until(() -> consumed.equals(sent));
    }

    @Override
    public void close() {
        isOver = true;
        producer.shutdown();
        consumer.shutdown();
    }
}
