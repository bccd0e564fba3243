// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.evidence.SentMessage;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.client.Clients;
import io.trijet.integration.client.GrpcClients;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/// Messages of one kind in a topic of their own: a producer sends one after the other, and a push or a simple consumer
/// takes them.
final class GrpcFlow implements AutoCloseable {
    private static final long PAUSE_MILLIS = 40;
    /// The messages behind a failed one wait for it: a message group gets no more than its consumer can take.
    private static final long ORDERED_PAUSE_MILLIS = 60;

    private static final int MAX_AT_ONCE = 32;
    /// About one for each leader that a test stops.
    private static final int MAX_INTERRUPTED_CHANGES = 3;
    private static final Duration INVISIBLE = Duration.ofSeconds(30);
    private static final Duration AGAIN_AFTER = Duration.ofSeconds(2);
    /// For a failed message, and one that a dying node gave out, to come again.
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    /// Number of messages that were sent and consumed.
    record Progress(int sent, int consumed) {}

    private final MessageKind kind;
    private final boolean isPush;
    private final String topic;
    private final String group = Clients.unique("cg");
    private final Ledger ledger;
    private final String run = SentMessageId.newRun();
    private final SendingApplication sending;
    private final ExecutorService receiver = Executors.newSingleThreadExecutor();
    private final AtomicInteger interruptedChanges = new AtomicInteger();
    private volatile boolean isClosed;

    GrpcFlow(MessageKind kind, boolean isPush) {
        this.kind = kind;
        this.isPush = isPush;
        topic = Clients.unique(kind.name());
        ledger = new Ledger(kind);
        sending = new SendingApplication(Duration.ofMillis(isOrdered() ? ORDERED_PAUSE_MILLIS : PAUSE_MILLIS));
    }

    String topic() {
        return topic;
    }

    String group() {
        return group;
    }

    boolean isOrdered() {
        return kind == MessageKind.ORDERED;
    }

    void start(GrpcClients clients) throws ClientException {
        if (isPush)
            clients.pushConsumer(
                    group, topic, message -> ledger.consume(message) ? ConsumeResult.SUCCESS : ConsumeResult.FAILURE);
        else {
            var consumer = clients.simpleConsumer(group, topic, FilterExpression.SUB_ALL);
            receiver.execute(() -> receive(consumer));
        }
        var producer = clients.producer(topic, GrpcFlow::check);
        sending.launch(topic, number -> send(producer, number));
    }

    /// The client itself repeats what a dying node did not answer, but no transactions: the application sends such
    /// a message again.
    private SentMessage send(Producer producer, int number) {
        var id = new SentMessageId(run, 0, number);
        long began = System.nanoTime();
        while (true) {
            try {
                kind.send(producer, topic, number);
                return SentMessage.unplaced(id, began, "");
            } catch (ClientException | RuntimeException e) {
                if (isClosed || kind != MessageKind.TRANSACTIONAL || !isCutOff(e))
                    return SentMessage.unplaced(id, began, e.toString());
            }
        }
    }

    private int sent() {
        return sending.sent().size();
    }

    /// A simple consumer repeats nothing: the application asks again.
    private void receive(SimpleConsumer consumer) {
        while (!isClosed) {
            try {
                var answers = consumer.receive(MAX_AT_ONCE, INVISIBLE).stream()
                        .map(message -> answer(consumer, message))
                        .toList();
                answers.forEach(CompletableFuture::join);
            } catch (ClientException | RuntimeException e) {
                judge("receiving", e);
            }
        }
    }

    private CompletableFuture<Boolean> answer(SimpleConsumer consumer, MessageView message) {
        if (ledger.consume(message))
            return consumer.ackAsync(message)
                    .handle((_, failure) -> failure == null || judge("acknowledging", failure));
        return consumer.changeInvisibleDurationAsync(message, AGAIN_AFTER)
                .handle((_, failure) -> failure == null || isInterrupted(failure) || judge("postponing", failure));
    }

    /// A node repeats a change whose leader died before it responded. If the first one was committed, the handle is
    /// spent (`docs/clients.md`). The message must still be redelivered.
    private boolean isInterrupted(Throwable failure) {
        return failure.toString().contains("receipt handle is no longer valid")
                && interruptedChanges.incrementAndGet() <= MAX_INTERRUPTED_CHANGES;
    }

    private boolean judge(String what, Throwable failure) {
        boolean isFault = !isClosed && !isCutOff(failure);
        if (isFault) ledger.fault(what + ": " + failure);
        return isFault;
    }

    /// Returns whether the connection ended during the call. gRPC reports a write to a closed socket as `UNKNOWN`.
    private static boolean isCutOff(Throwable failure) {
        var text = failure.toString();
        return text.contains("UNAVAILABLE") || text.contains("UNKNOWN: channel closed");
    }

    Progress progress() {
        return new Progress(sent(), ledger.consumedCount());
    }

    /// Until so many more were sent and consumed.
    void awaitMoreThan(Progress before, int count) {
        Awaitility.await("more " + this)
                .atMost(PATIENCE)
                .until(() -> sent() >= before.sent + count && ledger.consumedCount() >= before.consumed + count);
    }

    void stopSending() throws InterruptedException {
        sending.stop();
    }

    /// Each message was consumed, or is among the dead letters if the consumer always failed, and nothing else
    /// happened.
    void requireUndisturbed(GrpcClients clients) throws ClientException {
        var reader = clients.simpleConsumer(Clients.unique("dead"), "%DLQ%" + group, FilterExpression.SUB_ALL);
        var missing =
                IntStream.range(0, sent()).filter(kind::isDelivered).boxed().collect(Collectors.toSet());
        try {
            Awaitility.await().atMost(PATIENCE).until(() -> {
                for (var message : reader.receive(MAX_AT_ONCE, INVISIBLE)) {
                    int number = Integer.parseInt(GrpcClients.body(message));
                    if (Ledger.isPoison(number)) missing.remove(number);
                    else ledger.fault("given up after attempt " + message.getDeliveryAttempt() + ": " + number);
                    reader.ack(message);
                }
                missing.removeIf(ledger::hasConsumed);
                return missing.isEmpty();
            });
        } catch (ConditionTimeoutException e) {
            ledger.fault("neither consumed nor among the dead letters: " + missing);
        }
        assertThat(sending.failed()).as("failed sends of %s", this).isEmpty();
        ledger.requireNoFault();
    }

    @Override
    public void close() {
        isClosed = true;
        sending.close();
        receiver.shutdownNow();
    }

    @Override
    public String toString() {
        return kind + " messages for a " + (isPush ? "push" : "simple") + " consumer";
    }

    /// Takes a moment, as a look into a database does. If a checker has answered before the official client waits
    /// for it, the client blocks one of its few threads; with two streams, as during an upgrade, that can be all of
    /// them.
    private static TransactionResolution check(MessageView message) {
        LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        return MessageKind.resolution(Integer.parseInt(GrpcClients.body(message)));
    }
}
