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

    /// The number of requests that may queue up in the client before one-way sends are dropped, as a multiple of
    /// `MARK_REQUESTS`. This is three quarters of the queue length at which the Java client hangs.
    private static final int WAITING_MARKS = 6;

    /// The minimum number of one-way sends between two timestamp samples. Samples are spaced by request id, but ids
    /// also count the client's other requests. Without this minimum, a few one-way sends could be mistaken for a
    /// long queue.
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

    /// Returns how long a one-way send may wait before it is dropped, or 0 if the client's request rate is not
    /// known yet. The limit is the time that the client needs to fill three quarters of its send queue. The rate is
    /// measured over two windows, and the lower rate is used, so that a burst after a pause is tolerated.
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
