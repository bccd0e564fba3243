// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.tools.wire.AckStatus;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/// The outcomes and send latencies of the messages of one run. Thread-safe.
final class Tally {
    private static final int SIGNIFICANT_DIGITS = 3;
    private static final long NANOS_PER_MICRO = 1_000;

    private final Map<AckStatus, LongAdder> counts = new EnumMap<>(AckStatus.class);
    private final Recorder micros = new Recorder(SIGNIFICANT_DIGITS);
    private final AtomicReference<String> firstError = new AtomicReference<>("");

    private final Optional<DeliveryTimes> deliveries;

    Tally() {
        this(Optional.empty());
    }

    /// Creates a collector of send outcomes that notifies `deliveries` of each acknowledgement.
    Tally(Optional<DeliveryTimes> deliveries) {
        this.deliveries = deliveries;
        for (var outcome : AckStatus.values()) counts.put(outcome, new LongAdder());
    }

    private LongAdder adder(AckStatus outcome) {
        return Objects.requireNonNull(counts.get(outcome));
    }

    /// Records the outcome of a send of `messages` messages that took `nanos`. The latency is not recorded if the
    /// outcome is unknown.
    void add(AckStatus outcome, int messages, long nanos) {
        adder(outcome).add(messages);
        if (outcome != AckStatus.UNKNOWN) micros.recordValue(Math.max(0, nanos) / NANOS_PER_MICRO);
    }

    /// Returns whether deliveries are tracked, so that senders must report the offsets of acknowledged messages.
    boolean tracksDeliveries() {
        return deliveries.isPresent();
    }

    /// Records the queue and offsets of acknowledged messages, for measuring their delivery latency.
    void recordOffsets(String brokerName, int queue, long firstOffset, int messages) {
        deliveries.ifPresent(followed -> followed.acknowledged(brokerName, queue, firstOffset, messages));
    }

    void error(String what) {
        firstError.compareAndSet("", what);
    }

    long count(AckStatus outcome) {
        return adder(outcome).sum();
    }

    long total() {
        return counts.values().stream().mapToLong(LongAdder::sum).sum();
    }

    /// Returns the first error message, or an empty string if there was none.
    String firstError() {
        return String.valueOf(firstError.get());
    }

    /// Returns the latencies recorded since the last call, in microseconds.
    Histogram takeMicros() {
        return micros.getIntervalHistogram();
    }
}
