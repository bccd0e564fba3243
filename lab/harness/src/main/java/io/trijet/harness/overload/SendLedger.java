// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import java.util.BitSet;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/// Records the outcome of every send of one load step in three bits. Times are relative to the start of the step.
/// Thread-safe.
final class SendLedger {
    /// The send timeout, equal to the default of both official producers.
    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    static final int MAX_CAUSES = 10;

    private final Offer offer;
    private final BitSet offered = new BitSet();
    private final BitSet endedInTime = new BitSet();
    private final BitSet acknowledged = new BitSet();
    private final long[] acknowledgedBySecond;
    private final Map<String, Long> failures = new TreeMap<>();
    private long inFlight;
    private long busy;
    private long busyLate;
    private long acknowledgedLate;
    private long slowestNanos = -1;
    private boolean isClosed;

    SendLedger(Offer offer) {
        this.offer = offer;
        this.acknowledgedBySecond = new long[offer.seconds()];
    }

    synchronized void offered(int number) {
        offered.set(number);
        inFlight++;
    }

    synchronized void ended(int number, SendEnd end, long startNanos, long endNanos) {
        if (isClosed) return;
        inFlight--;
        slowestNanos = Math.max(slowestNanos, endNanos - startNanos);
        if (end.kind() == SendEnd.Kind.ACKNOWLEDGED) acknowledged.set(number);
        if (endNanos - startNanos <= TIMEOUT_NANOS) endedInTime(number, end, endNanos);
        else if (end.kind() == SendEnd.Kind.ACKNOWLEDGED) acknowledgedLate++;
        else if (end.kind() == SendEnd.Kind.BUSY) busyLate++;
    }

    private void endedInTime(int number, SendEnd end, long endNanos) {
        if (end.kind() != SendEnd.Kind.TIMED_OUT) endedInTime.set(number);
        switch (end.kind()) {
            case ACKNOWLEDGED -> {
                // Acknowledgements that arrive after the step would inflate its rate.
                if (endNanos < offer.nanos()) acknowledgedBySecond[(int) TimeUnit.NANOSECONDS.toSeconds(endNanos)]++;
            }
            case BUSY -> busy++;
            case FAILED -> failed(end.cause());
            case ONE_WAY, TIMED_OUT -> {}
        }
    }

    /// Counts a failure of a send or of a connection.
    synchronized void failed(String cause) {
        if (isClosed) return;
        failures.merge(
                failures.size() < MAX_CAUSES || failures.containsKey(cause) ? cause : "other causes", 1L, Long::sum);
    }

    synchronized boolean isDrained() {
        return inFlight <= 0;
    }

    /// Stops recording outcomes, before the topic is read back for verification. A message acknowledged later could
    /// be missed by that read, and wrongly counted as lost.
    synchronized void close() {
        isClosed = true;
    }

    /// Returns the totals of all sends. `stored` holds the send numbers that were found in the topic.
    synchronized SendTotals totals(Optional<BitSet> stored) {
        var timedOut = without(offered, endedInTime);
        return new SendTotals(
                offered.cardinality(),
                offer.isClosedLoop() ? 0 : offer.count() - offered.cardinality(),
                LongStream.of(acknowledgedBySecond).boxed().toList(),
                busy,
                timedOut.cardinality(),
                acknowledgedLate,
                busyLate,
                new TreeMap<>(failures),
                slowestNanos < 0 ? Optional.empty() : Optional.of(slowestNanos / 1e6),
                stored.map(found -> new SendTotals.Storage(
                        found.cardinality(),
                        timedOut.cardinality() - without(timedOut, found).cardinality(),
                        without(acknowledged, found).cardinality())));
    }

    private static BitSet without(BitSet all, BitSet some) {
        var rest = (BitSet) all.clone();
        rest.andNot(some);
        return rest;
    }
}
