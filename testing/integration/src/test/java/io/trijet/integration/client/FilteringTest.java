// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.integration.cluster.SharedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Consumers that choose their messages by SQL.
final class FilteringTest {
    private static final MessageSelector DEAR_IN_EUROPE = MessageSelector.bySql("price > 10 AND region = 'eu'");

    private final Clients clients = new Clients(SharedCluster.namesrv());
    private final String topic = Clients.unique("filtering");
    private final String group = Clients.unique("cg");

    @AfterEach
    void close() {
        clients.close();
    }

    @Test
    void a_push_consumer_gets_exactly_what_its_sql_matches() throws Exception {
        DefaultMQProducer producer = clients.producer();
        for (int price = 0; price < 40; price++) sendToBothRegions(producer, price);
        Received received = new Received();
        DefaultMQPushConsumer consumer = clients.pushConsumer(group);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, DEAR_IN_EUROPE);
        consumer.registerMessageListener(received.concurrently());
        consumer.start();

        received.await(29);
        for (int price = 40; price < 50; price++) sendToBothRegions(producer, price);

        assertThat(received.await(39)).hasSize(39).allSatisfy(message -> {
            assertThat(message.getUserProperty("region")).isEqualTo("eu");
            assertThat(Integer.parseInt(message.getUserProperty("price"))).isGreaterThan(10);
        });
    }

    @Test
    void a_lite_pull_consumer_gets_exactly_what_its_sql_matches() throws Exception {
        DefaultMQProducer producer = clients.producer();
        for (int price = 0; price < 20; price++) sendToBothRegions(producer, price);
        DefaultLitePullConsumer consumer = clients.litePullConsumer(group);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, DEAR_IN_EUROPE);
        consumer.start();

        List<MessageExt> polled = new ArrayList<>();
        Awaitility.await().atMost(Duration.ofSeconds(90)).until(() -> {
            polled.addAll(consumer.poll(500));
            return polled.size() >= 9;
        });
        assertThat(polled)
                .extracting(message -> new String(message.getBody(), UTF_8))
                .containsExactlyInAnyOrder(
                        "eu 11", "eu 12", "eu 13", "eu 14", "eu 15", "eu 16", "eu 17", "eu 18", "eu 19");
    }

    @Test
    void a_consumer_with_a_wrong_expression_does_not_start_and_is_given_the_reason() throws Exception {
        clients.producer().send(new Message(topic, "so that there is a route".getBytes(UTF_8)));
        DefaultMQPushConsumer consumer = clients.pushConsumer(group);
        consumer.subscribe(topic, MessageSelector.bySql("price >> 10"));
        consumer.registerMessageListener(new Received().concurrently());

        assertThatThrownBy(consumer::start)
                .isInstanceOf(MQClientException.class)
                .hasMessageContaining("invalid SQL filter at character 8: expected a value, found '>'");
    }

    private void sendToBothRegions(DefaultMQProducer producer, int price) throws Exception {
        for (String region : List.of("eu", "us")) {
            Message message = new Message(topic, (region + " " + price).getBytes(UTF_8));
            message.putUserProperty("price", Integer.toString(price));
            message.putUserProperty("region", region);
            producer.send(message);
        }
    }
}
