// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import org.jspecify.annotations.Nullable;

/// Messages of one queue that a pop delivered to a consumer, which has neither acknowledged nor lost them. They are
/// invisible to the group's other consumers until `dueMillis`.
///
/// Bit i of `pending` stands for the message at `firstOffset + i`, so one delivery covers up to 64 adjacent messages;
/// the first is always pending. `poppedMillis` is in the receipt handles of these messages: a handle with a different
/// time is stale. `attempt` counts from 1; 0 stands for messages that no consumer has tried. `attemptId` identifies the
/// request of an ordered consumer, which receives the same messages if it repeats the request with that id; otherwise
/// it is empty.
///
/// With `isOffer`, no node has confirmed yet that it sent the messages to the consumer. An offer is due after
/// `OFFER_MILLIS`, and its attempt then does not count.
public record Delivery(
        long firstOffset,
        long pending,
        int attempt,
        long poppedMillis,
        long dueMillis,
        String attemptId,
        boolean isOffer)
        implements Comparable<Delivery> {
    /// The maximum number of messages in one delivery.
    public static final int MAX = Long.SIZE;

    /// How long an offer waits for its confirmation. That must outlast a failover, and leave time to deliver the
    /// messages again within 10 s of a fault.
    public static final long OFFER_MILLIS = 5_000;

    public Delivery {
        if (firstOffset < 0 || (pending & 1) == 0 || attempt < (isOffer ? 1 : 0))
            throw new IllegalArgumentException(
                    "invalid delivery: offset " + firstOffset + ", pending " + pending + ", attempt " + attempt);
    }

    /// Creates a delivery that is not an offer.
    public Delivery(long firstOffset, long pending, int attempt, long poppedMillis, long dueMillis, String attemptId) {
        this(firstOffset, pending, attempt, poppedMillis, dueMillis, attemptId, false);
    }

    /// Returns a delivery for messages that no consumer has received yet. They are visible immediately, whatever
    /// the clock says.
    public static Delivery untried(long firstOffset, long pending) {
        return new Delivery(firstOffset, pending, 0, 0, 0, "");
    }

    /// Orders by due time, then by offset, so that a delivery can be its own key in the time index.
    @Override
    public int compareTo(Delivery other) {
        int byTime = Long.compare(dueMillis, other.dueMillis);
        return byTime != 0 ? byTime : Long.compare(firstOffset, other.firstOffset);
    }

    /// Returns the number of attempts that are used up if this delivery becomes due.
    public int usedAttempts() {
        return isOffer ? attempt - 1 : attempt;
    }

    /// Returns a copy that is not an offer, and is invisible for this long after its pop.
    public Delivery confirmed(long invisibleMillis) {
        return new Delivery(firstOffset, pending, attempt, poppedMillis, poppedMillis + invisibleMillis, attemptId);
    }

    /// Returns a copy that is an offer from `nowMillis` on.
    public Delivery offeredAt(long nowMillis) {
        return new Delivery(firstOffset, pending, attempt, poppedMillis, nowMillis + OFFER_MILLIS, attemptId, true);
    }

    public int count() {
        return Long.bitCount(pending);
    }

    /// Returns the number of pending messages below `queueOffset`, which must be at least `firstOffset`.
    public int countBelow(long queueOffset) {
        return queueOffset >= end() ? count() : Long.bitCount(pending & ((1L << (queueOffset - firstOffset)) - 1));
    }

    /// Returns the offset after the last pending message.
    public long end() {
        return firstOffset + Long.SIZE - Long.numberOfLeadingZeros(pending);
    }

    public boolean contains(long queueOffset) {
        long index = queueOffset - firstOffset;
        return index >= 0 && index < MAX && (pending >>> index & 1) != 0;
    }

    /// Returns a copy without the messages in the bitmap `others`, whose bit i stands for offset `from + i`, or
    /// null if none remains.
    @Nullable
    Delivery without(long from, long others) {
        long shift = from - firstOffset;
        if (shift <= -MAX || shift >= MAX) return this;
        long left = pending & ~(shift >= 0 ? others << shift : others >>> -shift);
        if (left == pending) return this;
        if (left == 0) return null;
        int skipped = Long.numberOfTrailingZeros(left);
        return new Delivery(
                firstOffset + skipped, left >>> skipped, attempt, poppedMillis, dueMillis, attemptId, isOffer);
    }
}
