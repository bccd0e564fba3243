// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.cluster.SharedCluster;
import java.util.List;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Messages that the official push consumer fails with: ordered ones block their queue until they are given up, and
/// what a broker cannot take back the consumer sends itself.
final class FailedMessagesTest {
    private final Clients clients = new Clients(SharedCluster.namesrv());
    private final String topic = Clients.unique("failed");
    private final String group = Clients.unique("cg");

    @AfterEach
    void close() {
        clients.close();
    }

    /// All in one queue.
    private void send(String... bodies) throws Exception {
        DefaultMQProducer producer = clients.producer();
        producer.send(new Message(topic, bodies[0].getBytes(UTF_8)), (queues, _, _) -> queues.getFirst(), null);
        MessageQueue queue = producer.fetchPublishMessageQueues(topic).getFirst();
        for (int i = 1; i < bodies.length; i++) producer.send(new Message(topic, bodies[i].getBytes(UTF_8)), queue);
    }

    private DefaultMQPushConsumer consumer(String group, String topic) throws Exception {
        DefaultMQPushConsumer consumer = clients.pushConsumer(group);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, "*");
        return consumer;
    }

    private Received deadLetters() throws Exception {
        Received dead = new Received();
        DefaultMQPushConsumer consumer = consumer(Clients.unique("cg"), "%DLQ%" + group);
        consumer.registerMessageListener(dead.concurrently());
        consumer.start();
        return dead;
    }

    /// Fails with "bad" so often, as many times as are asked for.
    private Received consumeInOrder(int maxTries, int failures) throws Exception {
        Received received = new Received();
        DefaultMQPushConsumer consumer = consumer(group, topic);
        consumer.setSuspendCurrentQueueTimeMillis(100);
        consumer.setMaxReconsumeTimes(maxTries);
        consumer.registerMessageListener((MessageListenerOrderly) (batch, _) -> {
            received.add(batch);
            MessageExt message = batch.getFirst();
            boolean isBad = new String(message.getBody(), UTF_8).equals("bad");
            return isBad && message.getReconsumeTimes() < failures
                    ? ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT
                    : ConsumeOrderlyStatus.SUCCESS;
        });
        consumer.start();
        return received;
    }

    @Test
    void an_ordered_message_is_tried_again_before_the_next() throws Exception {
        send("first", "bad", "last");

        Received received = consumeInOrder(-1, 3);

        received.awaitDeliveries(6);
        assertThat(received.bodies()).containsExactly("first", "bad", "bad", "bad", "bad", "last");
    }

    @Test
    void an_ordered_message_that_failed_too_often_goes_to_the_dead_letters() throws Exception {
        send("first", "bad", "last");

        Received received = consumeInOrder(2, Integer.MAX_VALUE);

        received.awaitDeliveries(5);
        assertThat(received.bodies()).containsExactly("first", "bad", "bad", "bad", "last");
        assertThat(deadLetters().await(1))
                .extracting(message -> new String(message.getBody(), UTF_8))
                .containsExactly("bad");
    }

    @Test
    @SuppressWarnings("deprecation") // The only way to reach the fallback without a broken broker.
    void a_consumer_whose_send_back_fails_sends_the_retry_or_dead_letter_itself() throws Exception {
        send("again", "dead");
        Received received = new Received();
        DefaultMQPushConsumer consumer = consumer(group, topic);
        consumer.registerMessageListener(received.concurrently());
        consumer.start();
        List<MessageExt> messages = received.await(2);
        for (MessageExt message : messages) {
            message.setCommitLogOffset(Long.MAX_VALUE);
            if (new String(message.getBody(), UTF_8).equals("dead")) message.setReconsumeTimes(16);
            consumer.sendMessageBack(message, 0);
        }

        assertThat(deadLetters().await(1))
                .extracting(message -> new String(message.getBody(), UTF_8))
                .containsExactly("dead");
        MessageExt again = received.awaitDeliveries(3).getLast();
        assertThat(again.getReconsumeTimes()).isEqualTo(1);
        assertThat(again.getTopic()).isEqualTo(topic);
    }
}
