// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.workload;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.evidence.DeliveredMessage;
import io.trijet.harness.evidence.MessageBody;
import io.trijet.harness.evidence.MessagePlace;
import io.trijet.harness.evidence.QueueName;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.harness.rounds.Polling;
import io.trijet.tools.wire.OwnCredentials;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageExt;

/// An application that consumes a topic with the official push consumer and records every delivery.
///
/// The consumer is unmodified and uses its default settings, except that a new group starts at the first message and
/// the route poll interval may be overridden.
public final class ConsumingApplication implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(100);

    private final Subscription subscription;
    private final DefaultMQPushConsumer consumer;
    private final ConcurrentLinkedQueue<DeliveredMessage> deliveries = new ConcurrentLinkedQueue<>();
    private final Set<MessagePlace> places = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> newestMillis = new ConcurrentHashMap<>();

    /// The application's subscription: topic, consumer group and filter, and whether it consumes each queue in
    /// order.
    public record Subscription(
            String topic,
            String group,
            MessageSelector selector,
            boolean isOrdered,
            OptionalInt pollNameServerMillis) {}

    private ConsumingApplication(String nameServers, Subscription subscription) {
        this.subscription = subscription;
        consumer = new DefaultMQPushConsumer(subscription.group(), OwnCredentials.hook());
        consumer.setNamesrvAddr(nameServers);
        consumer.setInstanceName(subscription.group());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        subscription.pollNameServerMillis().ifPresent(consumer::setPollNameServerInterval);
    }

    public static ConsumingApplication start(String nameServers, Subscription subscription) throws ClusterException {
        var application = new ConsumingApplication(nameServers, subscription);
        try {
            application.begin();
            return application;
        } catch (MQClientException | IllegalStateException e) {
            // The client throws `IllegalStateException` if a name server does not respond.
            application.close();
            throw RecordingProducer.notStarted(e);
        }
    }

    private void begin() throws MQClientException {
        MessageListenerOrderly orderly = (messages, _) -> {
            take(messages);
            return ConsumeOrderlyStatus.SUCCESS;
        };
        MessageListenerConcurrently concurrently = (messages, _) -> {
            take(messages);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        };
        if (subscription.isOrdered()) consumer.registerMessageListener(orderly);
        else consumer.registerMessageListener(concurrently);
        consumer.subscribe(subscription.topic(), subscription.selector());
        consumer.start();
    }

    private void take(List<MessageExt> messages) {
        long now = System.nanoTime();
        long nowMillis = System.currentTimeMillis();
        for (var message : messages) {
            var queue = new QueueName(message.getTopic(), message.getBrokerName(), message.getQueueId());
            var place = new MessagePlace(queue, message.getQueueOffset());
            long stored = message.getStoreTimestamp();
            long storedNanos = now - TimeUnit.MILLISECONDS.toNanos(nowMillis - stored);
            deliveries.add(new DeliveredMessage(
                    subscription.group(), place, MessageBody.read(message.getBody()), storedNanos, now));
            places.add(place);
            newestMillis.merge(queue.broker(), stored, Math::max);
        }
    }

    public String group() {
        return subscription.group();
    }

    /// Returns all deliveries so far. For an ordered consumer, those of each queue are in delivery order.
    public List<DeliveredMessage> deliveries() {
        return List.copyOf(deliveries);
    }

    /// Returns the ids of the messages delivered so far.
    Set<SentMessageId> ids() {
        return deliveries.stream().flatMap(one -> one.id().stream()).collect(Collectors.toSet());
    }

    /// Returns whether a message has been received from each of the given shards.
    public boolean hasReceivedFrom(Collection<String> brokers) {
        return newestMillis.keySet().containsAll(brokers);
    }

    /// Returns whether the shard `broker` has delivered a message that was stored at wall-clock time `storedMillis`
    /// or later.
    public boolean hasSince(String broker, long storedMillis) {
        return newestMillis.getOrDefault(broker, 0L) >= storedMillis;
    }

    /// Describes the number of deliveries, for error messages.
    public String describe() {
        return subscription.group() + " was given " + deliveries.size();
    }

    /// Waits until a message has been delivered from each of the given queue offsets, or until no new message
    /// arrives within the timeout.
    public void awaitAll(Collection<MessagePlace> owed, Duration stallTimeout) throws InterruptedException {
        await(() -> places.containsAll(owed), stallTimeout);
    }

    /// Waits until `isComplete` holds, or until no new message arrives within the timeout.
    public void await(BooleanSupplier isComplete, Duration stallTimeout) throws InterruptedException {
        Polling.whileProgressing(stallTimeout, POLL, places::size, isComplete);
    }

    @Override
    public void close() {
        consumer.shutdown();
    }
}
