// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.integration.cluster.SharedCluster;
import java.util.List;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Messages that are delivered later, and those that a consumer failed with, through the official client.
final class DelayedTest {
    private final Clients clients = new Clients(SharedCluster.namesrv());
    private final String topic = Clients.unique("delayed");

    @AfterEach
    void close() {
        clients.close();
    }

    private Message message(String body) {
        return new Message(topic, body.getBytes(UTF_8));
    }

    private Received consume() throws Exception {
        return clients.read(topic);
    }

    @Test
    void a_delay_can_be_a_level_a_duration_or_a_timestamp() throws Exception {
        DefaultMQProducer producer = clients.producer();
        Message level = message("level 2");
        level.setDelayTimeLevel(2);
        Message seconds = message("seconds");
        seconds.setDelayTimeSec(4);
        Message millis = message("millis");
        millis.setDelayTimeMs(3_000);
        Message date = message("date");
        date.setDeliverTimeMs(System.currentTimeMillis() + 2_000);
        for (Message delayed : List.of(level, seconds, millis, date)) producer.send(delayed);

        List<MessageExt> got = consume().await(4);

        assertThat(got.stream().map(message -> new String(message.getBody(), UTF_8)))
                .containsExactlyInAnyOrder("level 2", "seconds", "millis", "date");
        for (MessageExt message : got)
            assertThat(message.getStoreTimestamp())
                    .isGreaterThanOrEqualTo(Long.parseLong(message.getProperty("TIMER_OUT_MS")));
        assertThat(got).extracting(MessageExt::getDelayTimeLevel).containsExactlyInAnyOrder(2, 0, 0, 0);
        assertThat(got).extracting(MessageExt::getDelayTimeMs).containsExactlyInAnyOrder(3_000L, 0L, 0L, 0L);
    }

    @Test
    void a_recalled_message_does_not_come() throws Exception {
        DefaultMQProducer producer = clients.producer();
        Message recalled = message("recalled");
        recalled.setDelayTimeMs(10_000);
        Message later = message("later");
        later.setDelayTimeMs(12_000);
        String handle = producer.send(recalled).getRecallHandle();
        producer.send(later);

        assertThat(producer.recallMessage(topic, handle)).isEqualTo(recalled.getProperty("UNIQ_KEY"));

        Received received = consume();
        received.await(1);
        assertThat(received.bodies()).containsExactly("later");
    }

    @Test
    void a_delay_beyond_the_limit_is_rejected_with_the_name_of_the_limit() throws Exception {
        DefaultMQProducer producer = clients.producer();
        Message tooLate = message("too late");
        tooLate.setDelayTimeSec(4 * 24 * 3600);
        assertThatThrownBy(() -> producer.send(tooLate)).isInstanceOfSatisfying(MQBrokerException.class, e -> {
            assertThat(e.getResponseCode()).isEqualTo(13);
            assertThat(e.getErrorMessage()).contains("max-delay");
        });
    }

    @Test
    void a_failed_message_comes_again_after_the_delay_that_the_consumer_asks_for() throws Exception {
        clients.producer().send(message("try again"));
        Received received = new Received();
        DefaultMQPushConsumer consumer = clients.pushConsumer(Clients.unique("cg"));
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (batch, context) -> {
            received.add(batch);
            context.setDelayLevelWhenNextConsume(1);
            return batch.getFirst().getReconsumeTimes() < 2
                    ? ConsumeConcurrentlyStatus.RECONSUME_LATER
                    : ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();

        assertThat(received.await(3).stream().map(MessageExt::getReconsumeTimes))
                .containsExactly(0, 1, 2);
        assertThat(received.messages()).allMatch(message -> message.getTopic().equals(topic));
    }
}
