// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.tools.exit.Failure;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.rocketmq.client.consumer.AllocateMessageQueueStrategy;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageQueue;

/// A producer's load, read by an official consumer while it is sent. A run lasts until every acknowledged message has
/// arrived, so it includes the consumer's work and leaves no backlog. Closing it stops only the consumer.
record ConsumedLoad(Load producer, DeliveryTimes times, Runnable closing) implements Load {
    /// Longer than RocketMQ's client takes to repeat a lost pull or to refresh a route, which is 30 s.
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(60);

    /// Gives the only consumer every queue. A broker that was suspended may list it once for each connection that
    /// it opened meanwhile, and the default strategy would leave most queues to those entries.
    private record AllQueues() implements AllocateMessageQueueStrategy {
        @Override
        public List<MessageQueue> allocate(String group, String self, List<MessageQueue> queues, List<String> members) {
            return queues;
        }

        @Override
        public String getName() {
            return "ALL";
        }
    }

    /// Starts RocketMQ's push consumer, with its default settings.
    static ConsumedLoad start(Load producer, BenchTarget target, String topic) throws Failure {
        var times = new DeliveryTimes();
        var consumer =
                new DefaultMQPushConsumer("trijet-bench-consumer", target.user().hook());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setAllocateMessageQueueStrategy(new AllQueues());
        MessageListenerConcurrently listener = (messages, _) -> {
            for (var message : messages)
                times.delivered(message.getBrokerName(), message.getQueueId(), message.getQueueOffset());
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        };
        consumer.registerMessageListener(listener);
        RemotingReader.start(consumer, target, topic);
        return new ConsumedLoad(producer, times, consumer::shutdown);
    }

    /// Starts Kafka's consumer.
    static ConsumedLoad start(KafkaLoad load, String topic) throws Failure {
        var times = new DeliveryTimes();
        var reader = load.producer()
                .read(topic, (partition, offset) -> times.delivered(KafkaLoad.NO_BROKER_NAME, partition, offset));
        return new ConsumedLoad(load, times, reader::close);
    }

    @Override
    public void run(LoadPlan plan, Tally tally) throws Failure, InterruptedException {
        assert tally.tracksDeliveries();
        producer.run(plan, tally);
        times.awaitAll(IDLE_TIMEOUT);
    }

    @Override
    public Optional<DeliveryTimes> deliveries() {
        return Optional.of(times);
    }

    @Override
    public void close() {
        closing.run();
    }
}
