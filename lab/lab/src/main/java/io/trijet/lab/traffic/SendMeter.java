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
    /// An acknowledgement that comes this long after the one before it, of the same shard, ends a pause.
    static final long PAUSE_MILLIS = 20;
    /// Of each shard as many ends of pauses are remembered.
    static final int PAUSES_KEPT = 64;

    private static final int SIGNIFICANT_DIGITS = 2;
    private static final double MICROS_PER_MILLI = 1_000;

    private final Recorder micros = new Recorder(SIGNIFICANT_DIGITS);
    private final AtomicLong failedSinceLook = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final AtomicLong unknown = new AtomicLong();
    /// Its monitor guards everything below, too.
    private final Map<String, Rhythm> rhythms = new HashMap<>();

    private List<Outage> outages = new ArrayList<>();
    private int senders;
    private long sendingSinceMillis;
    private long lastMillis;
    private long outageMillis = OUTAGE_MILLIS;

    /// While somebody sends, a time without any acknowledgement is an outage from this length on, and from a few
    /// intervals of a slow pace.
    static final long OUTAGE_MILLIS = 500;
    private static final int INTERVALS_PER_OUTAGE = 3;

    /// One look: `failed` are all that were not acknowledged, `outages` those that ended.
    public record Look(
            long acknowledged,
            long failed,
            Optional<Double> p50Millis,
            Optional<Double> p99Millis,
            List<Outage> outages) {}

    /// A time in which nothing was acknowledged.
    public record Outage(long endMillis, long durationMillis) {}

    /// Pause in which nothing was acknowledged for one broker name, until `endMillis`;
    /// somebody sent since `sendingSinceMillis`.
    private record Pause(long sendingSinceMillis, long endMillis) {}

    /// Times of one broker name's acknowledgements, and the pauses between them.
    private static final class Rhythm {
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

    /// Somebody begins to send, with this time between two messages.
    void begun(Duration interval, long atMillis) {
        synchronized (rhythms) {
            if (senders++ == 0) sendingSinceMillis = atMillis;
            lastMillis = atMillis;
            outageMillis = Math.max(OUTAGE_MILLIS, INTERVALS_PER_OUTAGE * interval.toMillis());
        }
    }

    /// The sender that began has finished.
    void ended() {
        synchronized (rhythms) {
            senders--;
        }
    }

    void acknowledged(String brokerName, long nanos, long atMillis) {
        micros.recordValue(TimeUnit.NANOSECONDS.toMicros(nanos));
        synchronized (rhythms) {
            rhythms.computeIfAbsent(brokerName, _ -> new Rhythm()).acknowledged(atMillis, sendingSinceMillis);
            long without = atMillis - lastMillis;
            if (without >= outageMillis) outages.add(new Outage(atMillis, without));
            lastMillis = Math.max(lastMillis, atMillis);
        }
    }

    /// Nobody answered, or it is surely nowhere, or stored and not safe.
    void notAcknowledged(AckStatus outcome) {
        (outcome == AckStatus.UNKNOWN ? unknown : failed).incrementAndGet();
        failedSinceLook.incrementAndGet();
    }

    /// What came of the sends since the last look. One caller.
    public Look look() {
        var taken = micros.getIntervalHistogram();
        return new Look(
                taken.getTotalCount(),
                failedSinceLook.getAndSet(0),
                millis(taken, 50),
                millis(taken, 99),
                takeOutages());
    }

    /// Between two looks there are few: each takes half a second.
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

    /// Since the lab was started, like `unknownCount`.
    public long failedCount() {
        return failed.get();
    }

    public long unknownCount() {
        return unknown.get();
    }

    /// How long somebody who sent waited for the shard's first acknowledgement, from that moment on: time in
    /// which nobody sent does not count. Empty if none came after a pause, or it is forgotten.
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
