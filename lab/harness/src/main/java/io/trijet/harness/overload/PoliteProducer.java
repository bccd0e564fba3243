// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import io.trijet.harness.bench.Quietly;
import io.trijet.harness.grpc.GrpcAccess;
import io.trijet.tools.exit.Failure;
import java.io.Closeable;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.common.message.Message;

/// An official synchronous producer with its own topic and connections, which pauses after each send. It uses the same
/// protocol as the load.
record PoliteProducer(Sender sender, Closeable client) implements AutoCloseable {
    static final String TOPIC = "polite";

    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final int BODY_BYTES = 100;

    /// Sends one message and waits for the outcome.
    interface Sender {
        SendEnd send(byte[] body) throws InterruptedException;
    }

    static PoliteProducer start(GeneratorPlan plan) throws Failure {
        if (plan.kind().isGrpc()) {
            var producer = plan.grpc().producer(TOPIC);
            return new PoliteProducer(body -> send(producer, body), producer);
        }
        var producer = OfficialChannels.producer(plan.nameServers(), TOPIC);
        return new PoliteProducer(
                body -> OfficialChannels.sendAndWait(producer, new Message(TOPIC, body)), producer::shutdown);
    }

    private static SendEnd send(Producer producer, byte[] body) {
        try {
            producer.send(GrpcAccess.SDK
                    .newMessageBuilder()
                    .setTopic(TOPIC)
                    .setBody(body)
                    .build());
            return SendEnd.ACKNOWLEDGED;
        } catch (ClientException | RuntimeException e) {
            return SendEnd.of(e);
        }
    }

    /// Starts sending in the background, until the returned handle is closed.
    Sending begin(int offerId) {
        return new Sending(sender, offerId);
    }

    /// The sends during one step. Thread-safe.
    static final class Sending implements AutoCloseable {
        private final Queue<PoliteSends.Sample> samples = new ConcurrentLinkedQueue<>();
        private final CompletableFuture<Void> done;
        private volatile boolean isClosed;

        private Sending(Sender sender, int offerId) {
            done = CompletableFuture.runAsync(
                    () -> run(sender, offerId), Thread.ofPlatform().name("polite")::start);
        }

        private void run(Sender sender, int offerId) {
            try {
                for (int number = 0; !isClosed; number++) {
                    long start = System.nanoTime();
                    var end = sender.send(NumberedBody.mark(new byte[BODY_BYTES], offerId, number));
                    samples.add(new PoliteSends.Sample(start, System.nanoTime(), end));
                    Thread.sleep(PAUSE);
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }

        PoliteSends sends() {
            return new PoliteSends(List.copyOf(samples));
        }

        /// Stops sending, and waits for the send in flight. That send is not interrupted, because its outcome
        /// would then be unknown.
        @Override
        public void close() {
            isClosed = true;
            done.join();
        }
    }

    @Override
    public void close() {
        Quietly.close(client);
    }
}
