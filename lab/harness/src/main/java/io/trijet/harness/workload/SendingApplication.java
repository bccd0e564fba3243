// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.workload;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.evidence.Acknowledged;
import io.trijet.harness.evidence.Gaps;
import io.trijet.harness.evidence.MessageBody;
import io.trijet.harness.evidence.SentMessage;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.harness.rounds.Polling;
import io.trijet.tools.wire.AckStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.rocketmq.common.message.Message;

/// An application whose threads each send one message at a time, and that records each send's outcome. `start` creates
/// the standard load; `launch` adds threads with custom messages and clients.
public final class SendingApplication implements AutoCloseable {
    private static final int SMALL_BODY_BYTES = 256;
    private static final Duration POLL = Duration.ofMillis(2);
    private static final int KEYS = 4;
    private static final int FIRST_KEY = 100;

    private final ConcurrentLinkedQueue<SentMessage> sent = new ConcurrentLinkedQueue<>();
    private final LongAdder acknowledged = new LongAdder();
    private final List<RecordingProducer> producers = new ArrayList<>();
    private final SendingThreads threads;

    /// The parameters of the load. Each thread sleeps for `pause` after each acknowledged message.
    public record Pace(int threads, Duration pause, int bodyBytes, OptionalInt pollNameServerMillis) {
        /// Creates load parameters with small (256-byte) messages.
        public Pace(int threads, Duration pause, OptionalInt pollNameServerMillis) {
            this(threads, pause, SMALL_BODY_BYTES, pollNameServerMillis);
        }
    }

    /// Creates an application that sends nothing until `launch`. Each thread sleeps for `pause` after an
    /// acknowledged message.
    public SendingApplication(Duration pause) {
        threads = new SendingThreads(pause, this::record);
    }

    /// Starts an additional sending thread.
    public void launch(String name, SendingThreads.Turn turn) {
        threads.launch(name, turn);
    }

    /// Registers the producer to be closed with this application, and returns it.
    public RecordingProducer owning(RecordingProducer producer) {
        producers.add(producer);
        return producer;
    }

    /// Starts sending to the topic with a new producer. `run` is a run id of 12 hexadecimal digits.
    public static SendingApplication start(String nameServers, String topic, String run, Pace pace)
            throws ClusterException {
        return start(producer(nameServers, topic, run, pace), topic, run, pace);
    }

    /// Starts sending to the topic with the given producer.
    public static SendingApplication start(RecordingProducer producer, String topic, String run, Pace pace) {
        return sendAnywhere(producer, run, pace, id -> message(topic, "", id, pace));
    }

    /// Starts sending tagged messages, with an additional thread that sends by key: messages with the same key go
    /// to the same queue.
    public static SendingApplication startWithKeys(String nameServers, String topic, String run, Pace pace)
            throws ClusterException {
        var producer = producer(nameServers, topic, run, pace);
        Function<SentMessageId, Message> tagged =
                id -> message(topic, SentMessage.hasTagA(id) ? SentMessage.TAG_A : "TagB", id, pace);
        var application = sendAnywhere(producer, run, pace, tagged);
        application.launch("send-in-order", number -> {
            var id = new SentMessageId(run, FIRST_KEY + number % KEYS, number / KEYS);
            return producer.sendInOrder(id, tagged.apply(id), number % KEYS);
        });
        return application;
    }

    private static RecordingProducer producer(String nameServers, String topic, String run, Pace pace)
            throws ClusterException {
        var producer = RecordingProducer.start(nameServers, "trijet-harness", run, pace.pollNameServerMillis());
        if (producer.findTopic(topic)) return producer;
        producer.close();
        throw new ClusterException("no name server knows topic " + topic, "try again in a moment");
    }

    private static SendingApplication sendAnywhere(
            RecordingProducer producer, String run, Pace pace, Function<SentMessageId, Message> messages) {
        var application = new SendingApplication(pace.pause());
        application.owning(producer);
        for (int i = 0; i < pace.threads(); i++) {
            int stream = i;
            application.launch("send-" + i, sequence -> {
                var id = new SentMessageId(run, stream, sequence);
                return producer.send(id, messages.apply(id));
            });
        }
        return application;
    }

    private static Message message(String topic, String tag, SentMessageId id, Pace pace) {
        return new Message(topic, tag, id.toString(), MessageBody.of(id, pace.bodyBytes()));
    }

    private void record(SentMessage one) {
        sent.add(one);
        if (one.isAcknowledged()) acknowledged.increment();
    }

    public long acknowledgedCount() {
        return acknowledged.sum();
    }

    /// Waits until `wanted` sends are acknowledged. Returns false if no new acknowledgement arrives within the
    /// timeout.
    public boolean awaitAcknowledged(long wanted, Duration stallTimeout) throws InterruptedException {
        return Polling.whileProgressing(
                stallTimeout, POLL, this::acknowledgedCount, () -> acknowledgedCount() >= wanted);
    }

    /// Returns the sends that were not acknowledged.
    public Stream<SentMessage> failed() {
        return sent.stream().filter(one -> !one.isAcknowledged());
    }

    /// Returns the number of sends that did not end with `SEND_OK`, and that an application would have to handle.
    public long failedCount() {
        return failed().count();
    }

    /// Returns the number of unacknowledged sends that may have been stored.
    public long unknownCount() {
        return failed().filter(one -> one.outcome() != AckStatus.FAILED).count();
    }

    /// Returns the number of unacknowledged sends that started before `nanos`.
    public long failedBegunBefore(long nanos) {
        return failed().filter(one -> one.beganNanos() - nanos < 0).count();
    }

    public String firstError() {
        return failed().findFirst().map(SentMessage::why).orElse("");
    }

    /// Returns the acknowledged sends in completion order.
    public List<Acknowledged> acknowledged() {
        return sent.stream()
                .filter(SentMessage::isAcknowledged)
                .map(SentMessage::acknowledged)
                .toList();
    }

    /// Returns the longest time without an acknowledgement in the given interval.
    public long gapMillis(long fromNanos, long toNanos) {
        return Gaps.longestMillis(sent, fromNanos, toNanos);
    }

    /// Returns the number of acknowledged sends per shard.
    public Map<String, Long> byShard() {
        var counts = new HashMap<String, Long>();
        for (var one : sent) one.place().ifPresent(at -> counts.merge(at.queue().broker(), 1L, Long::sum));
        return counts;
    }

    /// Describes the send counts and the last error.
    public String describe() {
        return acknowledgedCount() + " sends acknowledged, " + failedCount() + " not"
                + failed().reduce((_, last) -> last)
                        .map(last -> ", the last: " + last.why())
                        .orElse("");
    }

    /// Returns all completed sends in completion order.
    public List<SentMessage> sent() {
        return List.copyOf(sent);
    }

    /// Stops sending, waits for the sends in flight to complete or time out, and returns all sends.
    public List<SentMessage> stop() throws InterruptedException {
        threads.stop();
        return sent();
    }

    @Override
    public void close() {
        threads.interrupt();
        producers.forEach(RecordingProducer::close);
    }
}
