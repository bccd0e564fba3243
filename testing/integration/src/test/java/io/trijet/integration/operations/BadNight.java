// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.integration.client.Clients;
import io.trijet.integration.client.GrpcClients;
import io.trijet.integration.cluster.TestCluster;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.protocol.heartbeat.MessageModel;

/// A cluster in a bad night, with official clients. The node that led `broker-b` is dead. `shop` sends orders all the
/// time, of which one is poison:
///
/// - `billing` has two consumers, of which one hangs; `search` has two that hang, with different tags;
/// - `shipping` consumes in order and fails on the poison for ever, `mail` gives it up as a dead letter;
/// - `screens` broadcasts, and `reports` is of version 5.
final class BadNight implements AutoCloseable {
    static final String TOPIC = "orders";
    static final String POISON = "order-17";

    final TestCluster cluster;
    final String dead;
    final Set<String> shipped = ConcurrentHashMap.newKeySet();
    final AtomicInteger reported = new AtomicInteger();
    final AtomicInteger sent = new AtomicInteger();
    private final Clients clients;
    private final GrpcClients version5;
    private final CountDownLatch morning = new CountDownLatch(1);
    private final ScheduledExecutorService shop = Executors.newSingleThreadScheduledExecutor();

    BadNight(TestCluster cluster) throws Exception {
        this.cluster = cluster;
        cluster.createTopic(TOPIC, 2);
        var before = cluster.leader("broker-b");
        var events = before.node().data().resolve("history-events.jsonl");
        TestCluster.await("the leader has recorded its start: a node that is killed loses its last second of events")
                .untilAsserted(() ->
                        assertThat(events).content().contains(before.node().name() + " has started"));
        dead = before.node().name();
        cluster.kill(dead);
        cluster.awaitLeaderAfter("broker-b", before);
        clients = new Clients(living().namesrvAddress());
        version5 = new GrpcClients(living().grpcAddress(), false);
    }

    NodePlan living() {
        return cluster.plan().nodes().stream()
                .filter(node -> !node.name().equals(dead))
                .findFirst()
                .orElseThrow();
    }

    void begin() throws Exception {
        MessageListenerConcurrently works = (_, _) -> ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        MessageListenerConcurrently hangs = (_, _) -> {
            Uninterruptibles.awaitUninterruptibly(morning);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        };
        clients.consume("billing", TOPIC, works);
        clients.consume("billing", TOPIC, hangs);
        for (var tags : List.of("paid", "paid || sent")) consume("search", tags, hangs, _ -> {});
        consume("screens", "*", works, consumer -> consumer.setMessageModel(MessageModel.BROADCASTING));
        consume(
                "mail",
                "*",
                (batch, _) -> isPoison(batch)
                        ? ConsumeConcurrentlyStatus.RECONSUME_LATER
                        : ConsumeConcurrentlyStatus.CONSUME_SUCCESS,
                consumer -> consumer.setMaxReconsumeTimes(0));
        clients.consume("shipping", TOPIC, (MessageListenerOrderly) (batch, _) -> {
            if (isPoison(batch)) return ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
            shipped.add(batch.getFirst().getKeys());
            return ConsumeOrderlyStatus.SUCCESS;
        });
        version5.pushConsumer("reports", TOPIC, _ -> {
            reported.incrementAndGet();
            return ConsumeResult.SUCCESS;
        });
        var producer = clients.producer("shop");
        var _ = shop.scheduleWithFixedDelay(() -> send(producer), 0, 100, TimeUnit.MILLISECONDS);
    }

    private static boolean isPoison(List<MessageExt> batch) {
        return batch.getFirst().getKeys().equals(POISON);
    }

    private void consume(
            String group, String tags, MessageListenerConcurrently listener, Consumer<DefaultMQPushConsumer> settings)
            throws MQClientException {
        var consumer = clients.pushConsumer(group);
        settings.accept(consumer);
        consumer.subscribe(TOPIC, tags);
        consumer.registerMessageListener(listener);
        consumer.start();
    }

    /// A send that fails ends the shop, and the test that waits for its orders.
    private void send(DefaultMQProducer producer) {
        int number = sent.get();
        var body = "{\"order\":" + number + ",\"customer\":9007199254740993}";
        try {
            producer.send(new Message(TOPIC, "paid", "order-" + number, body.getBytes(UTF_8)), 30_000);
            sent.incrementAndGet();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() throws IOException {
        morning.countDown();
        shop.close();
        version5.close();
        clients.close();
    }
}
