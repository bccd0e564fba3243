// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.workload;

import io.trijet.harness.evidence.MessageBody;
import io.trijet.harness.evidence.SentMessage;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.harness.grpc.GrpcAccess;
import io.trijet.harness.rounds.Polling;
import io.trijet.tools.exit.Failure;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.PushConsumer;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;

/// An application with official version 5 (gRPC) clients: a producer and a POP-based push consumer, with a record of
/// what was sent and consumed. The first delivery of every tenth message fails, so that it must be redelivered.
public final class PoppingApplication implements AutoCloseable {
    private static final int STREAM = 300;
    private static final int BODY_BYTES = 200;
    private static final int FAILS_ONCE = 10;
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Duration POLL = Duration.ofMillis(100);

    private final String topic;
    private final String run;
    private final Producer producer;
    private final PushConsumer consumer;

    private final Set<SentMessageId> consumed = ConcurrentHashMap.newKeySet();
    private final SendingApplication sending = new SendingApplication(PAUSE);

    private PoppingApplication(GrpcAccess access, String topic, String run) throws Failure {
        this.topic = topic;
        this.run = run;
        producer = access.producer(topic);
        try {
            consumer = access.pushConsumer("chaos-pop-" + run, topic, this::consume);
        } catch (Failure e) {
            GrpcAccess.close(producer);
            throw e;
        }
    }

    /// Starts the producer and the consumer. `run` is a run id of 12 hexadecimal digits.
    public static PoppingApplication start(GrpcAccess access, String topic, String run) throws Failure {
        var application = new PoppingApplication(access, topic, run);
        application.sending.launch("send-grpc", application::send);
        return application;
    }

    private SentMessage send(int number) {
        return GrpcAccess.send(producer, topic, new SentMessageId(run, STREAM, number), BODY_BYTES);
    }

    private ConsumeResult consume(MessageView message) {
        var body = new byte[message.getBody().remaining()];
        message.getBody().get(body);
        var id = MessageBody.read(body);
        boolean fails = message.getDeliveryAttempt() == 1
                && id.filter(one -> one.sequence() % FAILS_ONCE == 0).isPresent();
        if (fails) return ConsumeResult.FAILURE;
        id.ifPresent(consumed::add);
        return ConsumeResult.SUCCESS;
    }

    /// Stops sending, and returns the outcomes of all sends.
    public List<SentMessage> stop() throws InterruptedException {
        return sending.stop();
    }

    /// Waits until every acknowledged message is consumed, or until no new message is consumed within the timeout.
    /// Returns the ids of the consumed messages.
    public Set<SentMessageId> awaitConsumed(Duration stallTimeout) throws InterruptedException {
        var owed = sending.sent().stream()
                .filter(SentMessage::isAcknowledged)
                .map(SentMessage::id)
                .toList();
        Polling.whileProgressing(stallTimeout, POLL, consumed::size, () -> consumed.containsAll(owed));
        return Set.copyOf(consumed);
    }

    @Override
    public void close() {
        sending.close();
        GrpcAccess.close(producer);
        GrpcAccess.close(consumer);
    }
}
