// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.traffic;

import io.trijet.harness.evidence.MessageBody;
import io.trijet.harness.evidence.SentMessage;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.harness.workload.RecordingProducer;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.client.Clients;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.awaitility.Awaitility;

/// Official remoting clients that send and consume without a break, each kind of message in a topic of its own.
/// Runs with the clients of RocketMQ 4, too.
public final class Application implements AutoCloseable {
    /// What becomes of messages before they are consumed, and every how many milliseconds one is sent.
    public enum Kind {
        PLAIN(25),
        /// Those of a key go to one queue, and are consumed in order.
        ORDERED(40),
        /// The consumer fails with them at first.
        FAILING(200),
        /// They wait for 10 s.
        DELAYED(200),
        /// Their producer commits them when a broker asks.
        TRANSACTIONAL(500);

        private final long pauseMillis;

        Kind(long pauseMillis) {
            this.pauseMillis = pauseMillis;
        }
    }

    /// A topic for each kind whose sends never wait for an operator.
    public static final Map<Kind, String> MIXED = Map.of(
            Kind.PLAIN,
            "mixed-plain",
            Kind.FAILING,
            "mixed-failing",
            Kind.DELAYED,
            "mixed-delayed",
            Kind.TRANSACTIONAL,
            "mixed-transactional");

    /// Retries come after 10 s at first, checks of transactions after up to a minute.
    private static final Duration PATIENCE = Duration.ofMinutes(4);

    private static final int KEYS = 8;
    private static final int FIRST_KEY = 100;

    private final Clients clients;
    private final String run = SentMessageId.newRun();
    private final SendingApplication sending = new SendingApplication(Duration.ZERO);

    /// In the order of their first deliveries.
    private final Set<SentMessageId> consumed = Collections.synchronizedSet(new LinkedHashSet<>());

    private Application(Clients clients) {
        this.clients = clients;
    }

    /// The topics are there already. The clients are closed with the application.
    public static Application start(Clients clients, Map<Kind, String> topics) throws MQClientException {
        var application = new Application(clients);
        int stream = 0;
        for (var topic : topics.entrySet()) application.start(topic.getKey(), topic.getValue(), stream++, List.of());
        return application;
    }

    /// Ordered messages that two producers send by turns, each after the other's acknowledgement. The caller closes
    /// `others`.
    public static Application startByTurns(Clients clients, Clients others, String topic) throws MQClientException {
        var application = new Application(clients);
        application.start(Kind.ORDERED, topic, 0, List.of(RecordingProducer.of(others.producer())));
        return application;
    }

    private void start(Kind kind, String topic, int stream, List<RecordingProducer> partners) throws MQClientException {
        MessageListenerOrderly orderly = (batch, _) -> {
            batch.forEach(this::take);
            return ConsumeOrderlyStatus.SUCCESS;
        };
        MessageListenerConcurrently concurrently = (batch, _) -> {
            if (kind == Kind.FAILING && batch.getFirst().getReconsumeTimes() == 0)
                return ConsumeConcurrentlyStatus.RECONSUME_LATER;
            batch.forEach(this::take);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        };
        clients.consume(Clients.unique("consumer"), topic, kind == Kind.ORDERED ? orderly : concurrently);
        var producer = kind == Kind.TRANSACTIONAL
                ? clients.transactionProducer(Clients.unique("pg"), new CommittedWhenAsked())
                : clients.producer();
        var all = Stream.concat(Stream.of(RecordingProducer.of(producer)), partners.stream())
                .toList();
        sending.launch(topic, number -> {
            var recording = all.get(number / KEYS % all.size());
            LockSupport.parkNanos(Duration.ofMillis(kind.pauseMillis).toNanos());
            var id = new SentMessageId(run, kind == Kind.ORDERED ? FIRST_KEY + number % KEYS : stream, number);
            var message = new Message(topic, MessageBody.of(id, MessageBody.MINIMUM_BYTES));
            if (kind == Kind.DELAYED) message.setDelayTimeLevel(3);
            return switch (kind) {
                case ORDERED -> recording.sendInOrder(id, message, number % KEYS);
                case TRANSACTIONAL -> recording.record(id, () -> producer.sendMessageInTransaction(message, kind));
                case PLAIN, FAILING, DELAYED -> recording.send(id, message);
            };
        });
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

    private void take(MessageExt message) {
        MessageBody.read(message.getBody()).ifPresent(consumed::add);
    }

    /// How many this broker name has acknowledged.
    public long sentTo(String broker) {
        return sending.byShard().getOrDefault(broker, 0L);
    }

    /// Waits until so many more were acknowledged by each of these.
    public void awaitMore(int count, List<String> brokers) {
        for (var broker : brokers) {
            long wanted = sentTo(broker) + count;
            Awaitility.await(count + " more messages to " + broker)
                    .atMost(PATIENCE)
                    .until(() -> sentTo(broker) >= wanted);
        }
    }

    /// Waits until these have got nothing for as long as clients keep a route.
    public void awaitNoMore(List<String> brokers) {
        var before = new AtomicLong(-1);
        Awaitility.await("no more messages to " + brokers)
                .atMost(PATIENCE)
                .during(clients.refresh().linger())
                .until(() -> {
                    long now = brokers.stream().mapToLong(this::sentTo).sum();
                    return before.getAndSet(now) == now;
                });
    }

    public List<String> failures() {
        return reported(sending.failed());
    }

    /// The same without the sends that were in flight at this moment of `System.nanoTime`, when a node died. A
    /// client may let those wait for their time-out (docs/failover.md).
    public List<String> failuresNotInFlightAt(long nanos) {
        return reported(
                sending.failed().filter(sent -> sent.beganNanos() - nanos > 0 || sent.endedNanos() - nanos < 0));
    }

    /// The same without the sends that ended between these moments.
    public List<String> failuresOutside(long fromNanos, long toNanos) {
        return reported(
                sending.failed().filter(sent -> sent.endedNanos() - fromNanos < 0 || sent.endedNanos() - toNanos > 0));
    }

    private static List<String> reported(Stream<SentMessage> failed) {
        return failed.map(sent -> Instant.now().minusNanos(System.nanoTime() - sent.beganNanos()) + " " + sent.why())
                .toList();
    }

    /// Sends nothing more. Fails unless all that was acknowledged is consumed, that of each key in order.
    public void finish() throws InterruptedException {
        var owed = sending.stop().stream()
                .filter(SentMessage::isAcknowledged)
                .map(SentMessage::id)
                .collect(Collectors.toSet());
        if (owed.isEmpty()) throw new AssertionError("nothing was acknowledged: " + sending.describe());
        Awaitility.await("every acknowledged message to be consumed")
                .atMost(PATIENCE)
                .until(() -> owed.stream().filter(id -> !consumed.contains(id)).toList(), List::isEmpty);
        var last = new HashMap<Integer, Integer>();
        for (var id : List.copyOf(consumed)) {
            if (id.stream() < FIRST_KEY || !owed.contains(id)) continue;
            int latest = last.merge(id.stream(), id.sequence(), Math::max);
            if (latest > id.sequence())
                throw new AssertionError(id + " was consumed after number " + latest + " of its key");
        }
    }

    @Override
    public String toString() {
        return sending.describe() + "; consumed " + consumed.size() + "; by broker name " + sending.byShard();
    }

    @Override
    public void close() {
        sending.close();
        clients.close();
    }
}
