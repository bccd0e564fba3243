// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.environment.Address;
import io.trijet.harness.rounds.Polling;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ClusterAdmin;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/// Measures the latency from a message's acknowledgement to its delivery. `begin` starts one consumer at the end of
/// each queue; any other consumer reports its messages to `delivered`.
///
/// Acknowledgements and deliveries are matched by queue and offset, in whichever order they arrive. Thread-safe.
final class DeliveryTimes implements AutoCloseable {
    /// How long to wait for the delivery of the last acknowledged messages.
    private static final Duration ARRIVES_WITHIN = Duration.ofSeconds(5);
    private static final Duration POLL = Duration.ofMillis(2);
    private static final int SIGNIFICANT_DIGITS = 3;
    private static final long NANOS_PER_MICRO = 1_000;

    private final Map<Place, Map<Long, Moment>> unmatched = new ConcurrentHashMap<>();
    private final Recorder micros = new Recorder(SIGNIFICANT_DIGITS);
    private final AtomicLong undelivered = new AtomicLong();
    private final AtomicLong lost = new AtomicLong();
    private final PullConsumers consumers = new PullConsumers();

    private record Place(String brokerName, int queue) {}

    /// The time of a message's acknowledgement or delivery, whichever came first.
    private record Moment(boolean isDelivery, long nanos) {}

    /// Starts one consumer at the end of each queue of the topic.
    static DeliveryTimes begin(ClusterAdmin admin, String topic, int queues) throws Failure {
        var deliveries = new DeliveryTimes();
        try {
            for (var leader : admin.leaders().entrySet())
                for (int queue = 0; queue < queues; queue++)
                    deliveries.waitAt(leader.getValue(), new Pull(leader.getKey(), topic, queue));
            return deliveries;
        } catch (IOException e) {
            deliveries.close();
            throw new Failure(
                    ExitCode.UNREACHABLE,
                    "a consumer cannot start polling: " + e.getMessage(),
                    "check ./trijet status",
                    e);
        }
    }

    private void waitAt(Address leader, Pull pull) throws IOException {
        var client = consumers.connect(leader);
        var request = Fields.builder()
                .add("topic", pull.topic())
                .add("bname", pull.brokerName())
                .add("queueId", pull.queue())
                .build();
        var end = client.call(RequestCode.GET_MAX_OFFSET, request).fields().get("offset");
        if (end == null) throw new IOException(leader + " did not return the end offset of queue " + pull.queue());
        var place = new Place(pull.brokerName(), pull.queue());
        consumers.start(client, pull, Long.parseLong(end), Pull.LONG_POLL_TIMEOUT, (answer, offset) -> {
            long next = Pull.next(answer, offset);
            var now = new Moment(true, System.nanoTime());
            for (long at = offset; at < next; at++) match(place, at, now);
            return next;
        });
    }

    /// Records the acknowledgement of `messages` consecutive messages, starting at `firstOffset`.
    void acknowledged(String brokerName, int queue, long firstOffset, int messages) {
        var place = new Place(brokerName, queue);
        var now = new Moment(false, System.nanoTime());
        for (int i = 0; i < messages; i++) match(place, firstOffset + i, now);
    }

    /// Records that a consumer has received a message.
    void delivered(String brokerName, int queue, long offset) {
        match(new Place(brokerName, queue), offset, new Moment(true, System.nanoTime()));
    }

    private void match(Place place, long offset, Moment moment) {
        if (!moment.isDelivery()) undelivered.incrementAndGet();
        var waiting = unmatched.computeIfAbsent(place, _ -> new ConcurrentHashMap<>());
        var other = waiting.putIfAbsent(offset, moment);
        // A redelivery neither matches the first delivery nor counts a second time.
        if (other == null || other.isDelivery() == moment.isDelivery() || !waiting.remove(offset, other)) return;
        long later = moment.isDelivery() ? moment.nanos() - other.nanos() : other.nanos() - moment.nanos();
        micros.recordValue(Math.max(0, later) / NANOS_PER_MICRO);
        undelivered.decrementAndGet();
    }

    /// Waits until every acknowledged message has been delivered, or until none arrives for `idleTimeout`. Those
    /// still missing then count as lost, and no later call waits for them. No send may be in flight.
    void awaitAll(Duration idleTimeout) throws InterruptedException {
        Polling.whileProgressing(idleTimeout, POLL, undelivered::get, () -> undelivered.get() <= 0);
        unmatched.clear();
        lost.addAndGet(undelivered.getAndSet(0));
    }

    /// Returns the number of acknowledged messages that `awaitAll` has given up on.
    long lostCount() {
        return lost.get();
    }

    /// Waits briefly for outstanding deliveries, and returns the latencies recorded since the last call, in
    /// microseconds. A delivery that precedes the acknowledgement counts as 0.
    Histogram takeMicros() throws Failure, InterruptedException {
        Polling.until(ARRIVES_WITHIN, POLL, () -> undeliveredCount() == 0);
        var errors = consumers.errors();
        if (!errors.isEmpty())
            throw new Failure(ExitCode.TRY_AGAIN, "a consumer ended: " + errors.getFirst(), "check ./trijet status");
        return micros.getIntervalHistogram();
    }

    /// Returns the number of messages that are acknowledged but not yet delivered.
    long undeliveredCount() {
        return undelivered.get();
    }

    @Override
    public void close() {
        consumers.close();
    }
}
