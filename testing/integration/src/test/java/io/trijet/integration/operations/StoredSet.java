// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.operations;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trijet.integration.client.Clients;
import io.trijet.integration.client.Received;
import io.trijet.integration.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.CRC32;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.awaitility.Awaitility;

/// A small set of everything that a cluster stores for clients: ordinary, batch and compressed messages, topics, failed
/// messages, and how far a group has come. `read` tells it line by line, the same after every upgrade.
///
/// `main NAMESRV FILE` writes it into an empty cluster, and what is read to a file: for the data of a release that
/// `ReleasedDataTest` opens.
final class StoredSet {
    private static final int ORDERS = 60;
    private static final String BILLING = "billing";
    private static final List<String> TOPICS = List.of("orders", "events", "pictures", "prices", "%DLQ%" + BILLING);
    private static final int ORDER_QUEUES = 4;
    private static final int PRICE_QUEUES = 3;

    private StoredSet() {}

    static void main(String[] arguments) throws Exception {
        try (Clients clients = new Clients(arguments[0])) {
            DefaultMQProducer first = clients.producer();
            TestCluster.await("the first send")
                    .until(() -> first.send(new Message("first", new byte[1])).getSendStatus() == SendStatus.SEND_OK);
            write(clients);
            Files.write(Path.of(arguments[1]), read(clients));
        }
        System.exit(0);
    }

    private static void write(Clients clients) throws Exception {
        DefaultMQProducer producer = clients.producer();
        DefaultMQAdminExt admin = clients.admin();
        // Topics that a send creates are known everywhere a moment later.
        for (String topic : List.of("orders", "events", "pictures"))
            admin.createTopic("TBW102", topic, ORDER_QUEUES, null);
        for (int i = 0; i < ORDERS; i++) {
            Message order =
                    new Message("orders", i % 3 == 0 ? "paid" : "open", "order-" + i, bytes("order " + i + " 北京"));
            order.putUserProperty("place", i % 2 == 0 ? "Zürich" : "北京");
            producer.send(order);
        }
        for (int i = 0; i < 3; i++) {
            List<Message> batch = new ArrayList<>();
            for (int j = 0; j < 10; j++)
                batch.add(new Message("events", "e", "event-" + i, bytes("event " + i + "/" + j)));
            producer.send(batch);
        }
        // The client compresses bodies above 4 KiB.
        Random random = new Random(7);
        for (int i = 1; i <= 4; i++) {
            byte[] body = new byte[5_000 * i];
            if (i == 1) random.nextBytes(body);
            else Arrays.fill(body, (byte) ('a' + i));
            producer.send(new Message("pictures", body));
        }
        admin.createTopic("TBW102", "prices", PRICE_QUEUES, null);
        for (int i = 0; i < PRICE_QUEUES; i++) producer.send(new Message("prices", bytes("price " + i)));
        consume(clients);
    }

    /// The group fails with every twentieth order until it is a dead letter.
    private static void consume(Clients clients) throws Exception {
        AtomicInteger failures = new AtomicInteger();
        Received received = new Received();
        DefaultMQPushConsumer consumer = clients.pushConsumer(BILLING);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setMaxReconsumeTimes(1);
        consumer.subscribe("orders", "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, _) -> {
            if (Integer.parseInt(messages.getFirst().getKeys().substring("order-".length())) % 20 == 0) {
                failures.incrementAndGet();
                return ConsumeConcurrentlyStatus.RECONSUME_LATER;
            }
            received.add(messages);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        received.await(ORDERS - ORDERS / 20);
        Awaitility.await("dead letters").atMost(TestCluster.PATIENCE).until(() -> failures.get() == 2 * ORDERS / 20);
        consumer.shutdown();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    static SortedSet<String> read(Clients clients) throws Exception {
        DefaultMQAdminExt admin = clients.admin();
        SortedSet<String> lines = new TreeSet<>();
        for (String topic : TOPICS) {
            var queues = admin.examineTopicStats(topic).getOffsetTable();
            long count = 0;
            for (var queue : queues.entrySet()) {
                count += queue.getValue().getMaxOffset() - queue.getValue().getMinOffset();
                lines.add("queue\t" + place(queue.getKey()) + "\t"
                        + queue.getValue().getMinOffset() + "\t"
                        + queue.getValue().getMaxOffset());
            }
            readMessages(clients.litePullConsumer(Clients.unique("reader")), queues.keySet(), count, lines);
        }
        admin.examineConsumeStats(BILLING, "orders")
                .getOffsetTable()
                .forEach((queue, offsets) ->
                        lines.add("offset\t" + BILLING + "\t" + place(queue) + "\t" + offsets.getConsumerOffset()));
        return lines;
    }

    private static void readMessages(
            DefaultLitePullConsumer consumer, Collection<MessageQueue> queues, long count, SortedSet<String> lines)
            throws Exception {
        consumer.setAutoCommit(false);
        // A seek would race with the pulls that `assign` has begun.
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.start();
        consumer.assign(queues);
        SortedSet<String> found = new TreeSet<>();
        Awaitility.await(count + " messages of " + queues)
                .atMost(TestCluster.PATIENCE)
                .until(() -> {
                    for (MessageExt message : consumer.poll(100)) found.add(line(message));
                    return found.size() >= count;
                });
        lines.addAll(found);
    }

    private static String line(MessageExt message) throws IOException {
        CRC32 sum = new CRC32();
        sum.update(message.getBody());
        return String.join(
                "\t",
                "message",
                message.getTopic(),
                message.getBrokerName(),
                String.valueOf(message.getQueueId()),
                String.valueOf(message.getQueueOffset()),
                message.getMsgId(),
                String.valueOf(message.getTags()),
                String.valueOf(message.getKeys()),
                String.valueOf(message.getUserProperty("place")),
                String.valueOf(message.getBody().length),
                Long.toHexString(sum.getValue()));
    }

    private static String place(MessageQueue queue) {
        return queue.getTopic() + "\t" + queue.getBrokerName() + "\t" + queue.getQueueId();
    }
}
