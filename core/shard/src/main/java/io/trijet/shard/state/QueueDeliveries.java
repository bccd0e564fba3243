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

    /// An exclusive upper bound on the offsets of the unacknowledged messages. A batch that is added at or above it
    /// cannot overlap an existing one, which saves a search for new pops and when a checkpoint is loaded.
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

    /// Returns the heap reserved for these deliveries; see `StateSizes.delivery`.
    long bytes() {
        return bytes;
    }

    int deliveryCount() {
        return byOffset.size();
    }

    /// Returns the number of popped and unacknowledged messages.
    public long messageCount() {
        return messages;
    }

    /// Returns the number of unacknowledged messages that were popped more than once.
    public long retriedCount() {
        return retried;
    }

    /// Returns the offset of the oldest unconsumed message, given that the next pop starts at `next`.
    public long oldestOffset(long next) {
        return byOffset.isEmpty() ? next : Math.min(next, byOffset.firstKey());
    }

    public boolean isEmpty() {
        return byOffset.isEmpty();
    }

    /// Returns all deliveries, ordered by offset.
    public Collection<Delivery> all() {
        return byOffset.values();
    }

    /// Returns the earliest time at which a delivery (batch of popped messages) becomes visible again, or empty if
    /// there is none.
    public OptionalLong nextDueMillis() {
        return byDue.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(byDue.firstKey().dueMillis());
    }

    /// Returns the delivery (batch of popped messages) that contains the message, or null.
    public @Nullable Delivery of(long queueOffset) {
        for (var delivery : near(queueOffset, queueOffset + 1)) if (delivery.contains(queueOffset)) return delivery;
        return null;
    }

    /// Returns up to `max` deliveries whose invisible time has expired, earliest first.
    public List<Delivery> due(long nowMillis, int max) {
        return first(byDue.headMap(lastAt(nowMillis)), max);
    }

    /// Returns up to `max` deliveries that become visible after `millis`, earliest first.
    public List<Delivery> dueAfter(long millis, int max) {
        return first(byDue.tailMap(lastAt(millis)), max);
    }

    /// Returns the deliveries that become visible after `afterMillis` and no later than `untilMillis`, earliest
    /// first.
    public Collection<Delivery> dueBetween(long afterMillis, long untilMillis) {
        return byDue.subMap(lastAt(afterMillis), lastAt(untilMillis)).values();
    }

    /// Returns a search key that sorts after all deliveries due at this time.
    private static Delivery lastAt(long dueMillis) {
        return new Delivery(Long.MAX_VALUE, 1, 0, 0, dueMillis, "");
    }

    private static List<Delivery> first(PersistentMap<Delivery, Delivery> map, int max) {
        return map.values().stream().limit(max).toList();
    }

    /// Returns a copy with this delivery (batch of popped messages) added, and its messages removed from all other
    /// deliveries.
    QueueDeliveries with(Delivery delivery) {
        return without(delivery.firstOffset(), delivery.pending()).put(delivery);
    }

    /// Returns a copy without the message at this offset.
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

    /// Returns the deliveries that may contain a message in `[from, end)`.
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
