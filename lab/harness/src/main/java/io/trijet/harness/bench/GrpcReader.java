// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.protocol.body.GroupConfig;
import io.trijet.tools.cli.Connections;
import io.trijet.tools.exit.Failure;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.PushConsumer;
import org.apache.rocketmq.client.apis.message.MessageId;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.jspecify.annotations.Nullable;

/// A consumer group with one official version 5 push consumer. The brokers assign its messages, so it is ready once it
/// has received the first.
final class GrpcReader implements GroupReader {
    private final String group;
    private final String topic;
    private final CountDownLatch gate;
    private final ReadCount count;
    private final Set<MessageId> received = ConcurrentHashMap.newKeySet();
    private volatile boolean isReady;
    private @Nullable PushConsumer consumer;

    GrpcReader(String group, String topic, CountDownLatch gate, ReadCount count) {
        this.group = group;
        this.topic = topic;
        this.gate = gate;
        this.count = count;
    }

    @Override
    public void start(BenchTarget target) throws Failure {
        // RocketMQ's proxy serves only groups that were created explicitly.
        Connections.admin(target.nameServers()).createGroup(GroupConfig.named(group));
        consumer = target.grpc().pushConsumer(group, topic, this::take);
    }

    private ConsumeResult take(MessageView message) {
        isReady = true;
        try {
            gate.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ConsumeResult.FAILURE;
        }
        count.add(received.add(message.getMessageId()));
        return ConsumeResult.SUCCESS;
    }

    @Override
    public boolean isReady() {
        return isReady;
    }

    @Override
    public void close() {
        if (consumer != null) Quietly.close(Objects.requireNonNull(consumer));
    }
}
