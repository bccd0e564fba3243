// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.common.message.MessageExt;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/// Messages that a consumer was given, in the order it was given.
public final class Received {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final List<MessageExt> messages = new ArrayList<>();

    public synchronized void add(List<MessageExt> batch) {
        messages.addAll(batch);
    }

    public synchronized List<MessageExt> messages() {
        return List.copyOf(messages);
    }

    public List<String> bodies() {
        return messages().stream()
                .map(message -> new String(message.getBody(), StandardCharsets.UTF_8))
                .toList();
    }

    public MessageListenerConcurrently concurrently() {
        return (batch, context) -> {
            add(batch);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        };
    }

    public MessageListenerOrderly orderly() {
        return (batch, context) -> {
            add(batch);
            return ConsumeOrderlyStatus.SUCCESS;
        };
    }

    /// Waits until `count` different stored messages have come: one that is delivered again counts once.
    public List<MessageExt> await(int count) {
        return await(count + " messages", () -> assertThat(distinct()).hasSizeGreaterThanOrEqualTo(count));
    }

    /// Waits for `count` deliveries, also of the same message.
    public List<MessageExt> awaitDeliveries(int count) {
        return await(count + " deliveries", () -> assertThat(messages()).hasSizeGreaterThanOrEqualTo(count));
    }

    /// Waits until each of these has come.
    public List<MessageExt> awaitBodies(Collection<String> wanted) {
        return await(wanted.size() + " bodies", () -> assertThat(bodies()).containsAll(wanted));
    }

    private List<MessageExt> await(String what, ThrowingRunnable assertion) {
        Awaitility.await(what)
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(20))
                .untilAsserted(assertion);
        return messages();
    }

    /// The first delivery of each stored message.
    public List<MessageExt> distinct() {
        var places = new HashSet<String>();
        return messages().stream()
                .filter(message -> places.add(message.getBrokerName() + "@" + message.getCommitLogOffset()))
                .toList();
    }
}
