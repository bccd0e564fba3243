// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.overload;

import java.util.ArrayList;
import java.util.List;

/// Decides when to drop one-way sends so that the official Java client does not hang.
///
/// That client never blocks a one-way sender. At 65,535 unwritten sends, its only I/O thread deadlocks, and all its
/// connections stop. The length of its queue is estimated from request ids and born timestamps, sampled at *marks*: if
/// a send has waited as long as the client took to issue the previous 49,152 requests, about as many are queued behind
/// it. The first 65,535 requests of a connection are never dropped. Owned by the connection's loop.
final class OneWayBacklog {
    private static final int MARK_REQUESTS = 8192;
    private static final int MARKS = 8;

    /// The tolerated backlog, in units of `MARK_REQUESTS`. It leaves a quarter of the client's queue free.
    private static final int WAITING_MARKS = 6;

    /// The minimum number of one-way sends between two timestamp samples. Request ids alone would overestimate the
    /// client's queue, because they count all requests of its process.
    private static final int MIN_MARK_SENDS = 128;

    /// The born timestamps of the most recently sampled sends, oldest first.
    private final List<Long> markMillis = new ArrayList<>(MARKS + 1);

    private int markOpaque;
    private int sendsSinceMark;

    /// The smallest observed difference between the node's clock and a send's born timestamp.
    private long leastLagMillis = Long.MAX_VALUE;

    private long keptNanos;

    /// Records a one-way send, and returns whether to drop it. `isBehind` is true if the node is not keeping up
    /// with this connection.
    boolean isExcess(int opaque, long bornMillis, long nowNanos, boolean isBehind) {
        mark(opaque, bornMillis);
        long lagMillis = nowNanos / 1_000_000 - bornMillis;
        // If dropping every send has not helped, the lag may be clock skew.
        boolean isFutile = nowNanos - keptNanos > SendBacklog.TIMEOUT_NANOS;
        if (!isBehind || isFutile || lagMillis < leastLagMillis) leastLagMillis = lagMillis;
        long maxWaitMillis = maxWaitMillis(bornMillis);
        boolean isExcess = maxWaitMillis > 0 && lagMillis - leastLagMillis > maxWaitMillis;
        if (!isExcess) keptNanos = nowNanos;
        return isExcess;
    }

    /// Returns how long a one-way send may have waited before it is dropped, or 0 until there are enough samples.
    /// This is the time the client takes to issue the tolerated backlog, estimated from the recent samples and from
    /// all samples, whichever is longer. The latter includes the pause before a burst.
    private long maxWaitMillis(long bornMillis) {
        if (markMillis.size() <= MARKS) return 0;
        return Math.max(
                bornMillis - markMillis.get(MARKS - WAITING_MARKS),
                (bornMillis - markMillis.getFirst()) * WAITING_MARKS / MARKS);
    }

    private void mark(int opaque, long bornMillis) {
        if (!markMillis.isEmpty() && bornMillis < markMillis.getLast() - SendBacklog.SLACK_MILLIS) {
            markMillis.clear();
            leastLagMillis = Long.MAX_VALUE;
        }
        sendsSinceMark++;
        if (!markMillis.isEmpty() && (opaque - markOpaque < MARK_REQUESTS || sendsSinceMark < MIN_MARK_SENDS)) return;
        sendsSinceMark = 0;
        markOpaque = opaque;
        if (markMillis.size() > MARKS) markMillis.removeFirst();
        markMillis.add(bornMillis);
    }
}
