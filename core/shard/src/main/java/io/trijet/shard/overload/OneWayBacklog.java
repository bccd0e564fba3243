// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.overload;

import java.util.ArrayDeque;

/// Decides when to drop one-way sends so that the official Java client does not hang.
///
/// That client never blocks a one-way sender. With 65,535 unwritten sends, its only I/O thread waits for itself, and
/// all its connections stop. It numbers its requests, so a send that has waited as long as the client took for the
/// 49,152 before it has about that many behind it. A shorter burst is never dropped. Owned by the connection's loop.
final class OneWayBacklog {
    private static final int MARK_REQUESTS = 8192;
    private static final int MARKS = 6;

    /// The numbers count all requests of the client's process. A few one-way sends among them do not fill its queue.
    private static final int MIN_MARK_SENDS = 128;

    /// The stamps at the last marks, oldest first.
    private final ArrayDeque<Long> markMillis = new ArrayDeque<>(MARKS + 1);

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
        long spanMillis = markMillis.size() > MARKS ? bornMillis - markMillis.getFirst() : 0;
        boolean isExcess = spanMillis > 0 && lagMillis - leastLagMillis > spanMillis;
        if (!isExcess) keptNanos = nowNanos;
        return isExcess;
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
