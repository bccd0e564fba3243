// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.workload;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.evidence.MessagePlace;
import io.trijet.harness.evidence.QueueName;
import io.trijet.harness.evidence.SentMessage;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.tools.wire.AckStatus;
import io.trijet.tools.wire.OwnCredentials;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.hook.SendMessageContext;
import org.apache.rocketmq.client.hook.SendMessageHook;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.remoting.exception.RemotingConnectException;
import org.apache.rocketmq.remoting.exception.RemotingTooMuchRequestException;

/// An official producer that records the outcome of each send. Thread-safe.
///
/// It is unmodified and uses its default settings, except that the route poll interval may be overridden.
public final class RecordingProducer implements AutoCloseable {
    private final DefaultMQProducer producer;
    private final Attempts attempts = new Attempts();

    /// A call to one of the producer's send methods.
    public interface Call {
        SendResult send() throws Exception;
    }

    private RecordingProducer(DefaultMQProducer producer) {
        this.producer = producer;
    }

    /// Creates and starts a producer. `run` becomes part of its instance name, so that it gets its own client
    /// instance.
    public static RecordingProducer start(
            String nameServers, String group, String run, OptionalInt pollNameServerMillis) throws ClusterException {
        return start(new DefaultMQProducer(group, OwnCredentials.hook()), nameServers, run, pollNameServerMillis);
    }

    /// Configures and starts an existing producer, and records its sends.
    static RecordingProducer start(
            DefaultMQProducer producer, String nameServers, String run, OptionalInt pollNameServerMillis)
            throws ClusterException {
        producer.setNamesrvAddr(nameServers);
        producer.setInstanceName(producer.getProducerGroup() + "-" + run);
        pollNameServerMillis.ifPresent(producer::setPollNameServerInterval);
        var recording = of(producer);
        try {
            producer.start();
            return recording;
        } catch (MQClientException e) {
            throw notStarted(e);
        }
    }

    /// Wraps a producer that the caller configures and starts.
    @SuppressWarnings("deprecation") // Hooks can only be registered on the class behind the producer.
    public static RecordingProducer of(DefaultMQProducer producer) {
        var recording = new RecordingProducer(producer);
        producer.getDefaultMQProducerImpl().registerSendMessageHook(recording.attempts);
        return recording;
    }

    static ClusterException notStarted(Exception cause) {
        return new ClusterException("the client did not start: " + cause.getMessage(), "try again in a moment", cause);
    }

    /// Fetches the topic's route, and returns false if no name server has it. Call this before starting many
    /// threads, which would otherwise spend their 3 s send timeout waiting for each other's look-ups.
    public boolean findTopic(String topic) {
        try {
            producer.fetchPublishMessageQueues(topic);
            return true;
        } catch (MQClientException e) {
            return false;
        }
    }

    public SentMessage send(SentMessageId id, Message message) throws InterruptedException {
        return record(id, () -> producer.send(message));
    }

    /// Sends a message to the queue selected by `key`, so that messages with the same key stay in order.
    public SentMessage sendInOrder(SentMessageId id, Message message, int key) throws InterruptedException {
        return record(
                id, () -> producer.send(message, (queues, _, which) -> queues.get((int) which % queues.size()), key));
    }

    /// Runs a send call and returns its outcome.
    public SentMessage record(SentMessageId id, Call call) throws InterruptedException {
        attempts.reset();
        long began = System.nanoTime();
        try {
            var result = call.send();
            long ended = System.nanoTime();
            var outcome = AckStatus.of(result.getSendStatus());
            boolean isAcknowledged = outcome == AckStatus.ACKNOWLEDGED;
            return new SentMessage(
                    id,
                    outcome,
                    isAcknowledged ? Optional.of(place(result)) : Optional.empty(),
                    String.valueOf(result.getOffsetMsgId()),
                    attempts.count(),
                    began,
                    ended,
                    isAcknowledged ? "" : result.getSendStatus().name());
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) { // The client throws many unrelated exception types.
            var outcome = attempts.areAllRejected() ? AckStatus.FAILED : AckStatus.UNKNOWN;
            var why = String.valueOf(e.getMessage())
                    .lines()
                    .findFirst()
                    .orElse(e.getClass().getSimpleName());
            return new SentMessage(id, outcome, Optional.empty(), "", attempts.count(), began, System.nanoTime(), why);
        }
    }

    private static MessagePlace place(SendResult result) {
        var queue = result.getMessageQueue();
        return new MessagePlace(
                new QueueName(queue.getTopic(), queue.getBrokerName(), queue.getQueueId()), result.getQueueOffset());
    }

    @Override
    public void close() {
        producer.shutdown();
    }

    /// The number of times that the client actually sent one message, and whether any attempt may have stored it
    /// without an acknowledgement.
    ///
    /// Owned by the sending thread: a synchronous send calls its hooks there.
    private static final class Attempts implements SendMessageHook {
        private final ThreadLocal<Tally> current = ThreadLocal.withInitial(Tally::new);

        private static final class Tally {
            private int begun;
            private int ended;
            private boolean mayHaveStored;
        }

        /// Resets the current thread's counts. Called before each message.
        void reset() {
            current.set(new Tally());
        }

        int count() {
            return current.get().begun;
        }

        /// Returns true if no attempt of a failed send can have stored the message.
        boolean areAllRejected() {
            var tally = current.get();
            return tally.begun == tally.ended && !tally.mayHaveStored;
        }

        @Override
        public String hookName() {
            return "attempts";
        }

        @Override
        public void sendMessageBefore(SendMessageContext context) {
            current.get().begun++;
        }

        @Override
        public void sendMessageAfter(SendMessageContext context) {
            var tally = current.get();
            tally.ended++;
            var exception = context.getException();
            boolean isRejection = exception instanceof MQBrokerException
                    || exception instanceof RemotingConnectException
                    || exception instanceof RemotingTooMuchRequestException;
            if (!isRejection) tally.mayHaveStored = true;
        }
    }
}
