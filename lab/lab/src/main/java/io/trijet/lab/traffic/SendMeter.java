// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.traffic;

import io.trijet.tools.wire.AckStatus;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/// Statistics of the lab's own sends, as its producers measured them. Thread-safe.
public final class SendMeter {
    /// The shortest gap between two acknowledgements from one shard that counts as a pause.
    static final long PAUSE_MILLIS = 20;
    /// The number of pauses retained per shard.
    static final int PAUSES_KEPT = 64;

    private static final int SIGNIFICANT_DIGITS = 2;
    private static final double MICROS_PER_MILLI = 1_000;

    private final Recorder micros = new Recorder(SIGNIFICANT_DIGITS);
    private final AtomicLong failedSinceSample = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final AtomicLong unknown = new AtomicLong();
    /// The acknowledgement times by broker name. This map's monitor also guards all the fields below.
    private final Map<String, AckTimes> rhythms = new HashMap<>();

    private List<Outage> outages = new ArrayList<>();
    private int senders;
    private long sendingSinceMillis;
    private long lastMillis;
    private long outageMillis = OUTAGE_MILLIS;

    /// The shortest time without an acknowledgement that counts as an outage while a sender is active. At a low
    /// rate, the threshold is a few send intervals instead.
    static final long OUTAGE_MILLIS = 500;
    private static final int INTERVALS_PER_OUTAGE = 3;

    /// The statistics of one sampling interval. `failed` counts all unacknowledged sends, and `outages` lists the
    /// outages that ended in the interval.
    public record IntervalStats(
            long acknowledged,
            long failed,
            Optional<Double> p50Millis,
            Optional<Double> p99Millis,
            List<Outage> outages) {}

    /// A period in which no send was acknowledged.
    public record Outage(long endMillis, long durationMillis) {}

    /// A gap between two acknowledgements from one shard. `endMillis` is the end of the gap, and
    /// `sendingSinceMillis` is when the producer started sending.
    private record Pause(long sendingSinceMillis, long endMillis) {}

    /// The times of one shard's acknowledgements, and the pauses between them.
    private static final class AckTimes {
        long lastMillis;
        final Deque<Pause> pauses = new ArrayDeque<>();

        void acknowledged(long atMillis, long sendingSinceMillis) {
            if (atMillis - lastMillis >= PAUSE_MILLIS) {
                if (pauses.size() == PAUSES_KEPT) pauses.removeFirst();
                pauses.addLast(new Pause(sendingSinceMillis, atMillis));
            }
            lastMillis = Math.max(lastMillis, atMillis);
        }
    }

    /// Records that a sender has started, with `interval` between its messages.
    void begun(Duration interval, long atMillis) {
        synchronized (rhythms) {
            if (senders++ == 0) sendingSinceMillis = atMillis;
            lastMillis = atMillis;
            outageMillis = Math.max(OUTAGE_MILLIS, INTERVALS_PER_OUTAGE * interval.toMillis());
        }
    }

    /// Records that a sender has finished.
    void ended() {
        synchronized (rhythms) {
            senders--;
        }
    }

    void acknowledged(String brokerName, long nanos, long atMillis) {
        micros.recordValue(TimeUnit.NANOSECONDS.toMicros(nanos));
        synchronized (rhythms) {
            rhythms.computeIfAbsent(brokerName, _ -> new AckTimes()).acknowledged(atMillis, sendingSinceMillis);
            long without = atMillis - lastMillis;
            if (without >= outageMillis) outages.add(new Outage(atMillis, without));
            lastMillis = Math.max(lastMillis, atMillis);
        }
    }

    /// Records a send that got no response, was rejected, or was stored but not committed.
    void notAcknowledged(AckStatus outcome) {
        (outcome == AckStatus.UNKNOWN ? unknown : failed).incrementAndGet();
        failedSinceSample.incrementAndGet();
    }

    /// Returns the statistics since the previous call. There must be only one caller.
    public IntervalStats sample() {
        var taken = micros.getIntervalHistogram();
        return new IntervalStats(
                taken.getTotalCount(),
                failedSinceSample.getAndSet(0),
                millis(taken, 50),
                millis(taken, 99),
                takeOutages());
    }

    /// Returns and clears the recorded outages. The list stays short, because each outage lasts at least half a
    /// second.
    private List<Outage> takeOutages() {
        synchronized (rhythms) {
            var taken = List.copyOf(outages);
            outages = new ArrayList<>();
            return taken;
        }
    }

    private static Optional<Double> millis(Histogram taken, double percent) {
        if (taken.getTotalCount() == 0) return Optional.empty();
        return Optional.of(taken.getValueAtPercentile(percent) / MICROS_PER_MILLI);
    }

    /// Returns the number of failed sends since the lab started, excluding those in `unknownCount`.
    public long failedCount() {
        return failed.get();
    }

    public long unknownCount() {
        return unknown.get();
    }

    /// Returns how many milliseconds the producer waited for the shard's first acknowledgement after `fromMillis`.
    /// If the producer started later, the wait counts from its start. Returns empty if no such wait was recorded.
    public OptionalLong firstAcknowledgedAfter(String brokerName, long fromMillis) {
        synchronized (rhythms) {
            var rhythm = rhythms.get(brokerName);
            if (rhythm == null) return OptionalLong.empty();
            return rhythm.pauses.stream()
                    .filter(pause -> pause.endMillis() >= fromMillis)
                    .mapToLong(pause -> pause.endMillis() - Math.max(fromMillis, pause.sendingSinceMillis()))
                    .findFirst();
        }
    }
}
