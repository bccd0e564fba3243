// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.protocol.body.MessageQueue;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLongArray;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageExt;

/// A consumer group with one official push consumer that pulls.
final class RemotingReader implements GroupReader {
    private final String topic;
    private final DefaultMQPushConsumer consumer;
    private final Map<MessageQueue, OffsetSet> received = new HashMap<>();
    private final CountDownLatch gate;
    private final ReadCount count;
    private volatile int assigned;

    /// Creates a consumer in `group` that authenticates as `user`. Its deliveries are added to `count` once `gate`
    /// is open.
    RemotingReader(String group, LoadUser user, StoredMessages stored, CountDownLatch gate, ReadCount count) {
        this.topic = stored.topic();
        this.gate = gate;
        this.count = count;
        stored.queues()
                .forEach((queue, range) -> received.put(queue, new OffsetSet(range.minOffset(), range.maxOffset())));
        consumer = new DefaultMQPushConsumer(group, user.hook());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setMessageQueueListener((changed, _, own) -> {
            if (changed.equals(topic)) assigned = own.size();
        });
        MessageListenerConcurrently listener = (messages, _) -> take(messages);
        consumer.registerMessageListener(listener);
    }

    @Override
    public void start(BenchTarget target) throws Failure {
        start(consumer, target, topic);
    }

    /// Subscribes a consumer to all messages of the topic, and starts it.
    static void start(DefaultMQPushConsumer consumer, BenchTarget target, String topic) throws Failure {
        consumer.setNamesrvAddr(target.nameServers());
        try {
            consumer.subscribe(topic, "*");
            consumer.start();
        } catch (MQClientException | IllegalStateException e) {
            // The client throws `IllegalStateException` if a name server does not respond.
            throw new Failure(
                    ExitCode.UNREACHABLE, "a consumer failed to start: " + e.getMessage(), "try again in a moment", e);
        }
    }

    private ConsumeConcurrentlyStatus take(List<MessageExt> messages) {
        try {
            gate.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
        }
        for (var message : messages) {
            var queue = new MessageQueue(message.getTopic(), message.getBrokerName(), message.getQueueId());
            var offsets = received.get(queue);
            count.add(offsets != null && offsets.add(message.getQueueOffset()));
        }
        return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
    }

    /// Returns true once the consumer has been assigned every queue.
    @Override
    public boolean isReady() {
        return assigned == received.size();
    }

    @Override
    public void close() {
        consumer.shutdown();
    }

    /// A set of offsets in the range from `begin`, inclusive, to `end`, exclusive. Thread-safe.
    static final class OffsetSet {
        private final long begin;
        private final long end;
        private final AtomicLongArray bits;

        OffsetSet(long begin, long end) {
            this.begin = begin;
            this.end = end;
            this.bits = new AtomicLongArray(Math.toIntExact((end - begin + Long.SIZE - 1) / Long.SIZE));
        }

        /// Adds an offset. Returns false if it was already present or is out of range.
        boolean add(long offset) {
            if (offset < begin || offset >= end) return false;
            long mask = 1L << (offset - begin);
            int word = (int) ((offset - begin) / Long.SIZE);
            return (bits.getAndAccumulate(word, mask, (old, bit) -> old | bit) & mask) == 0;
        }
    }
}
