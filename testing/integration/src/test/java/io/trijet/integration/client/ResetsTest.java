// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.cluster.SharedCluster;
import io.trijet.integration.cluster.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `trijet group reset` while official consumers keep running.
@Tag("long")
@Tag("patient")
final class ResetsTest {
    private final Clients clients = new Clients(SharedCluster.namesrv());
    private final String topic = Clients.unique("reset");
    private final String group = Clients.unique("cg");
    private final MessageQueue queue = new MessageQueue(topic, "broker-b", 0);

    @BeforeEach
    void createTopic() throws Exception {
        clients.createKeptTopic(topic);
    }

    @AfterEach
    void close() {
        clients.close();
    }

    private void group(String verb, String options) throws Exception {
        var line = "group " + verb + " " + group + " " + options;
        assertThat(SharedCluster.trijet(line.strip().split(" ", -1))).startsWith("0 ");
    }

    private void send(int count) throws Exception {
        var batch = IntStream.range(0, count)
                .mapToObj(i -> new Message(topic, ("m" + i).getBytes(UTF_8)))
                .toList();
        clients.producer().send(batch, queue);
    }

    @Test
    @SuppressWarnings("deprecation") // A push consumer has no other way to show its cache.
    void an_orderly_consumer_whose_cache_is_full_skips_its_poison_message() throws Exception {
        for (int i = 0; i < 3; i++) send(500);
        var done = new CopyOnWriteArrayList<Long>();
        var consumer = clients.consume(group, topic, (MessageListenerOrderly) (messages, _) -> {
            long offset = messages.getFirst().getQueueOffset();
            if (offset == 0) return ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
            done.add(offset);
            return ConsumeOrderlyStatus.SUCCESS;
        });
        var caches = consumer.getDefaultMQPushConsumerImpl()
                .getRebalanceImpl()
                .getProcessQueueTable()
                .values();
        TestCluster.await("the consumer to stop pulling")
                .until(() -> caches.stream()
                        .anyMatch(cache -> cache.getMsgCount().get() > consumer.getPullThresholdForQueue()));

        group("reset", "--broker broker-b --to-offset 1 --yes");

        TestCluster.await("the other messages").until(() -> done.contains(1499L));
        assertThat(done).isEqualTo(LongStream.range(1, 1500).boxed().toList());
    }

    @Test
    void an_ordered_version_5_consumer_continues_behind_its_poison_message() throws Exception {
        group("create", "--ordered --max-retries 1000 --retry-delays 1s");
        send(100);
        var tried = ConcurrentHashMap.<String>newKeySet();
        try (var grpc = new GrpcClients(SharedCluster.grpcEndpoints(), false)) {
            grpc.pushConsumer(group, topic, message -> {
                var body = GrpcClients.body(message);
                tried.add(body);
                return body.equals("m0") ? ConsumeResult.FAILURE : ConsumeResult.SUCCESS;
            });
            TestCluster.await("the poison message").until(() -> tried.contains("m0"));

            group("reset", "--broker broker-b --to-offset 1 --yes");

            TestCluster.await("the other messages").until(() -> tried.size() == 100);
        }
    }

    @Test
    void a_lite_pull_consumer_does_not_undo_a_skip() throws Exception {
        send(10);
        var first = litePullConsumer();
        poll(first, 9);
        group("pause", "");
        send(100);
        group("reset", "--to-end --yes");
        group("resume", "");
        TestCluster.await("the consumer to fetch from the new offset")
                .untilAsserted(() -> assertThat(SharedCluster.trijet("group", "describe", group))
                        .contains("has not committed")
                        .doesNotContain("no consumer has fetched"));
        first.commit();
        first.shutdown();

        send(1);
        assertThat(poll(litePullConsumer(), 110)).containsExactly(110L);
    }

    private DefaultLitePullConsumer litePullConsumer() throws Exception {
        var consumer = clients.litePullConsumer(group);
        consumer.subscribe(topic, "*");
        consumer.start();
        return consumer;
    }

    private static List<Long> poll(DefaultLitePullConsumer consumer, long lastOffset) {
        var offsets = new ArrayList<Long>();
        TestCluster.await("message " + lastOffset).until(() -> {
            consumer.poll(100).forEach(message -> offsets.add(message.getQueueOffset()));
            return offsets.contains(lastOffset);
        });
        return offsets;
    }
}
