// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;

/// An official push consumer of the polite producer's topic, which notes when each message first arrives. Thread-safe.
final class PoliteConsumer implements AutoCloseable {
    private final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(PoliteProducer.TOPIC);
    private volatile Arrivals arrivals = new Arrivals(0, new ConcurrentHashMap<>());

    private record Arrivals(int offerId, Map<Integer, Long> nanosByNumber) {}

    private PoliteConsumer() {}

    static PoliteConsumer start(String nameServers) throws Failure {
        var started = new PoliteConsumer();
        try {
            started.subscribe(nameServers);
            return started;
        } catch (MQClientException e) {
            throw new Failure(ExitCode.UNREACHABLE, "the consumer failed to start: " + e.getMessage(), "try again", e);
        }
    }

    private void subscribe(String nameServers) throws MQClientException {
        consumer.setNamesrvAddr(nameServers);
        consumer.setInstanceName(UUID.randomUUID().toString());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(PoliteProducer.TOPIC, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, _) -> {
            var current = arrivals;
            for (var message : messages)
                NumberedBody.number(message.getBody(), current.offerId)
                        .ifPresent(number -> current.nanosByNumber.putIfAbsent(number, System.nanoTime()));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
    }

    /// Starts a new load step, discarding the messages recorded in earlier ones.
    void begin(int offerId) {
        arrivals = new Arrivals(offerId, new ConcurrentHashMap<>());
    }

    /// Returns the latency from send to delivery for each acknowledged message that has arrived.
    List<Double> delaysMillis(PoliteSends sends) {
        return sends.acknowledgedNumbers()
                .boxed()
                .flatMap(number -> Stream.ofNullable(arrivals.nanosByNumber.get(number))
                        .map(nanos -> (nanos - sends.samples().get(number).startNanos()) / 1e6))
                .toList();
    }

    @Override
    public void close() {
        consumer.shutdown();
    }
}
