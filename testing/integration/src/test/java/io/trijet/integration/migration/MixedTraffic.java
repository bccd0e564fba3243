// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trijet.integration.client.Clients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.awaitility.Awaitility;

/// Official clients with their default settings that send and consume messages of several kinds without a break.
/// Only a request may take longer, because two clusters, these clients and whatever else runs share the
/// processors.
final class MixedTraffic implements AutoCloseable {
    /// What becomes of a kind's messages before they are consumed.
    enum Kind {
        /// Nothing.
        PLAIN(10),
        /// The consumer fails with them at first.
        FAILING(200),
        /// They wait for 10 s.
        DELAYED(200),
        /// Their producer commits them when a broker asks.
        TRANSACTIONAL(500);

        private final long pauseNanos;

        Kind(long pauseMillis) {
            pauseNanos = pauseMillis * 1_000_000;
        }

        String topic() {
            return "mixed-" + name();
        }
    }

    /// Retries come after 10 s at first, checks of transactions after up to a minute.
    private static final Duration ALL_CONSUMED_WITHIN = Duration.ofMinutes(4);
    /// Instead of 3 s.
    private static final int PATIENCE_MILLIS = 15_000;

    private final DefaultMQProducer producer = new DefaultMQProducer(Clients.unique("mixed-producer"));
    private final TransactionMQProducer transactions = new TransactionMQProducer(Clients.unique("mixed-transactions"));
    private final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(Clients.unique("mixed-consumer"));
    private final List<Thread> threads = new ArrayList<>();
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<String> consumed = ConcurrentHashMap.newKeySet();
    private final AtomicInteger repeated = new AtomicInteger();
    private final Map<String, Integer> sentTo = new ConcurrentHashMap<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    /// Tells its messages from those of others in the same topics.
    private final String name = Clients.unique("traffic");
    private volatile boolean isOver;

    private MixedTraffic() {}

    /// The topics are there already.
    static MixedTraffic start(String nameServer) throws MQClientException {
        var started = new MixedTraffic();
        for (var client : List.of(started.producer, started.transactions, started.consumer)) {
            client.setNamesrvAddr(nameServer);
            client.setInstanceName(Clients.unique("mixed"));
            client.setMqClientApiTimeout(PATIENCE_MILLIS);
        }
        for (var sender : List.of(started.producer, started.transactions)) sender.setSendMsgTimeout(PATIENCE_MILLIS);
        started.transactions.setTransactionListener(new CommittedWhenAsked());
        started.consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        for (var kind : Kind.values()) started.consumer.subscribe(kind.topic(), "*");
        started.consumer.registerMessageListener(
                (MessageListenerConcurrently) (batch, _) -> started.consume(batch.getFirst()));
        started.consumer.start();
        started.producer.start();
        started.transactions.start();
        for (var kind : Kind.values()) started.threads.add(Thread.startVirtualThread(() -> started.send(kind)));
        return started;
    }

    private static final class CommittedWhenAsked implements TransactionListener {
        @Override
        public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
            return LocalTransactionState.UNKNOW;
        }

        @Override
        public LocalTransactionState checkLocalTransaction(MessageExt message) {
            return LocalTransactionState.COMMIT_MESSAGE;
        }
    }

    private ConsumeConcurrentlyStatus consume(MessageExt message) {
        var body = new String(message.getBody(), UTF_8);
        if (body.contains(Kind.FAILING.name()) && message.getReconsumeTimes() == 0)
            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
        if (!consumed.add(body)) repeated.incrementAndGet();
        return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
    }

    private void send(Kind kind) {
        for (int number = 0; !isOver; number++) {
            LockSupport.parkNanos(kind.pauseNanos);
            var body = name + " " + kind + " " + number;
            var message = new Message(kind.topic(), body.getBytes(UTF_8));
            if (kind == Kind.DELAYED) message.setDelayTimeLevel(3);
            try {
                var result = kind == Kind.TRANSACTIONAL
                        ? transactions.sendMessageInTransaction(message, kind)
                        : producer.send(message);
                if (result.getSendStatus() == SendStatus.SEND_OK) acknowledged.add(body);
                else failures.add(body + ": " + result.getSendStatus());
                sentTo.merge(result.getMessageQueue().getBrokerName(), 1, Integer::sum);
            } catch (Exception e) {
                failures.add(body + ": " + e);
            }
        }
    }

    /// Of this broker name.
    int sentTo(String broker) {
        return sentTo.getOrDefault(broker, 0);
    }

    /// Waits until so many more were acknowledged by each of these.
    void awaitMore(int count, List<String> brokers) {
        for (var broker : brokers) {
            int wanted = sentTo(broker) + count;
            Awaitility.await(count + " more messages to " + broker)
                    .atMost(ALL_CONSUMED_WITHIN)
                    .until(() -> sentTo(broker) >= wanted);
        }
    }

    /// Waits until these have got nothing for as long as clients keep a route.
    void awaitNoMore(List<String> brokers) {
        Awaitility.await("no more messages to " + brokers)
                .atMost(ALL_CONSUMED_WITHIN)
                .during(Duration.ofSeconds(35))
                .until(new Unchanged(brokers)::isSo);
    }

    /// Whether they have got nothing since it was asked last.
    private final class Unchanged {
        private final List<String> brokers;
        private int[] before = {};

        Unchanged(List<String> brokers) {
            this.brokers = brokers;
        }

        boolean isSo() {
            int[] now = brokers.stream().mapToInt(MixedTraffic.this::sentTo).toArray();
            boolean isSame = Arrays.equals(before, now);
            before = now;
            return isSame;
        }
    }

    List<String> failures() {
        return List.copyOf(failures);
    }

    /// Sends nothing more, and waits until all that was acknowledged is consumed.
    void finish() throws InterruptedException {
        isOver = true;
        for (var thread : threads) thread.join();
        Awaitility.await("every acknowledged message to be consumed")
                .atMost(ALL_CONSUMED_WITHIN)
                .until(this::missing, Set::isEmpty);
    }

    private Set<String> missing() {
        var missing = new TreeSet<>(acknowledged);
        missing.removeAll(consumed);
        return missing;
    }

    @Override
    public String toString() {
        return "acknowledged=" + acknowledged.size() + " consumed=" + consumed.size() + " repeated=" + repeated
                + " failed=" + failures.size() + " by broker " + sentTo;
    }

    @Override
    public void close() {
        isOver = true;
        producer.shutdown();
        transactions.shutdown();
        consumer.shutdown();
    }
}
