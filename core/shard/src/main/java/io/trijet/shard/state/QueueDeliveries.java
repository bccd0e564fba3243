// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.storage.PersistentMap;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The deliveries of one queue to one consumer group, that is, its invisible messages. Immutable; a message is in at
/// most one delivery.
///
/// Indexed by offset and by the time at which messages become visible again, so that every query costs O(log n).
public final class QueueDeliveries {
    static final QueueDeliveries NONE = new QueueDeliveries(PersistentMap.empty(), PersistentMap.empty(), 0, 0, 0, 0);

    private final PersistentMap<Long, Delivery> byOffset;
    private final PersistentMap<Delivery, Delivery> byDue;
    private final long messages;
    private final long retried;
    private final long bytes;

    /// No message from this offset on is in a delivery, so new pops and a checkpoint add theirs without a search.
    private final long unusedFrom;

    private QueueDeliveries(
            PersistentMap<Long, Delivery> byOffset,
            PersistentMap<Delivery, Delivery> byDue,
            long messages,
            long retried,
            long bytes,
            long unusedFrom) {
        this.byOffset = byOffset;
        this.byDue = byDue;
        this.messages = messages;
        this.retried = retried;
        this.bytes = bytes;
        this.unusedFrom = unusedFrom;
    }

    /// See `StateSizes.delivery`.
    long bytes() {
        return bytes;
    }

    int deliveryCount() {
        return byOffset.size();
    }

    /// Messages that are invisible.
    public long messageCount() {
        return messages;
    }

    /// Those of them that were popped more than once.
    public long retriedCount() {
        return retried;
    }

    /// The offset of the oldest message that is not consumed, where new ones are popped from `next` on.
    public long oldestOffset(long next) {
        return byOffset.isEmpty() ? next : Math.min(next, byOffset.firstKey());
    }

    public boolean isEmpty() {
        return byOffset.isEmpty();
    }

    /// All, by offset.
    public Collection<Delivery> all() {
        return byOffset.values();
    }

    /// When the next of them becomes visible.
    public OptionalLong nextDueMillis() {
        return byDue.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(byDue.firstKey().dueMillis());
    }

    /// The delivery that has the message, or null.
    public @Nullable Delivery of(long queueOffset) {
        for (var delivery : near(queueOffset, queueOffset + 1)) if (delivery.contains(queueOffset)) return delivery;
        return null;
    }

    /// Those whose time is over, the earliest first, at most `max`.
    public List<Delivery> due(long nowMillis, int max) {
        return first(byDue.headMap(lastAt(nowMillis)), max);
    }

    /// Those that become visible later than `millis`, the earliest first, at most `max`.
    public List<Delivery> dueAfter(long millis, int max) {
        return first(byDue.tailMap(lastAt(millis)), max);
    }

    /// Those that become visible later than `afterMillis` and not later than `untilMillis`, the earliest first.
    public Collection<Delivery> dueBetween(long afterMillis, long untilMillis) {
        return byDue.subMap(lastAt(afterMillis), lastAt(untilMillis)).values();
    }

    /// A key above all deliveries that are due at this time.
    private static Delivery lastAt(long dueMillis) {
        return new Delivery(Long.MAX_VALUE, 1, 0, 0, dueMillis, "");
    }

    private static List<Delivery> first(PersistentMap<Delivery, Delivery> map, int max) {
        return map.values().stream().limit(max).toList();
    }

    /// With this delivery, which takes its messages from all others.
    QueueDeliveries with(Delivery delivery) {
        return without(delivery.firstOffset(), delivery.pending()).put(delivery);
    }

    /// Without one message.
    QueueDeliveries without(long queueOffset) {
        return without(queueOffset, 1);
    }

    private QueueDeliveries without(long from, long messagesFrom) {
        var changed = this;
        for (var each : near(from, from + Long.SIZE - Long.numberOfLeadingZeros(messagesFrom))) {
            var left = each.without(from, messagesFrom);
            if (left != null && left.count() == each.count()) continue;
            changed = changed.remove(each);
            if (left != null) changed = changed.put(left);
        }
        return changed;
    }

    /// Those that may have a message in `[from, end)`.
    private List<Delivery> near(long from, long end) {
        if (from >= unusedFrom) return List.of();
        return byOffset.valuesBetween(from - Delivery.MAX + 1, end);
    }

    private QueueDeliveries put(Delivery delivery) {
        return new QueueDeliveries(
                byOffset.with(delivery.firstOffset(), delivery),
                byDue.with(delivery, delivery),
                messages + delivery.count(),
                retried + retried(delivery),
                bytes + StateSizes.delivery(delivery),
                Math.max(unusedFrom, delivery.end()));
    }

    private QueueDeliveries remove(Delivery delivery) {
        return new QueueDeliveries(
                byOffset.without(delivery.firstOffset()),
                byDue.without(delivery),
                messages - delivery.count(),
                retried - retried(delivery),
                bytes - StateSizes.delivery(delivery),
                unusedFrom);
    }

    private static int retried(Delivery delivery) {
        return delivery.attempt() > 1 ? delivery.count() : 0;
    }
}
