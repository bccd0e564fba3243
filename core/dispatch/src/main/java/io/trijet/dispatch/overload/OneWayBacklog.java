// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.overload;

import java.util.ArrayList;
import java.util.List;

/// Decides when to drop one-way sends so that the official Java client does not hang.
///
/// That client never blocks a one-way sender. With 65,535 unwritten sends, its only I/O thread waits for itself, and
/// all its connections stop. It numbers its requests, so a send that has waited as long as the client took for the
/// 49,152 before it has about that many behind it. The first 65,535 requests of a connection are never dropped. Owned
/// by the connection's loop.
final class OneWayBacklog {
    private static final int MARK_REQUESTS = 8192;
    private static final int MARKS = 8;

    /// So many marks' sends may wait, which leaves the client a quarter of its queue.
    private static final int WAITING_MARKS = 6;

    /// The numbers count all requests of the client's process. A few one-way sends among them do not fill its queue.
    private static final int MIN_MARK_SENDS = 128;

    /// The stamps at the last marks, oldest first.
    private final List<Long> markMillis = new ArrayList<>(MARKS + 1);

    private int markOpaque;
    private int sendsSinceMark;

    /// The node's clock minus the stamp of the send that waited least.
    private long leastLagMillis = Long.MAX_VALUE;

    private long keptNanos;

    /// Takes the next one-way send. `isBehind`: the node does not keep up with this connection.
    boolean isExcess(int opaque, long bornMillis, long nowNanos, boolean isBehind) {
        mark(opaque, bornMillis);
        long lagMillis = nowNanos / 1_000_000 - bornMillis;
        // If dropping everything has not helped, the lag may be a clock's.
        boolean isFutile = nowNanos - keptNanos > SendBacklog.PATIENCE_NANOS;
        if (!isBehind || isFutile || lagMillis < leastLagMillis) leastLagMillis = lagMillis;
        long maxWaitMillis = maxWaitMillis(bornMillis);
        boolean isExcess = maxWaitMillis > 0 && lagMillis - leastLagMillis > maxWaitMillis;
        if (!isExcess) keptNanos = nowNanos;
        return isExcess;
    }

    /// 0 while it is unknown. Both terms are equal at a steady rate; the second includes the pause before a burst.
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
