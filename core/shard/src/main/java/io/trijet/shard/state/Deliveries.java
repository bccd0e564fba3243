// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.shard.state.StateChange.GroupDelivery;
import io.trijet.shard.state.StateChange.GroupOffset;
import io.trijet.storage.PersistentMap;
import io.trijet.storage.index.QueueKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;

/// Popped messages that are not acknowledged, by consumer group and queue. Immutable. `count` is the number of
/// deliveries that they are in.
record Deliveries(NestedMap<QueueKey, QueueDeliveries> byGroup, long messages, int count) {
    static final Deliveries NONE = new Deliveries(NestedMap.empty(StateSizes.DELIVERIES), 0, 0);

    PersistentMap<QueueKey, QueueDeliveries> of(String group) {
        return byGroup.of(group);
    }

    QueueDeliveries of(String group, QueueKey queue) {
        var deliveries = byGroup.get(group, queue);
        return deliveries == null ? QueueDeliveries.NONE : deliveries;
    }

    Deliveries with(List<GroupDelivery> list) {
        var changed = this;
        for (var each : list) {
            var before = changed.of(each.group(), each.queue());
            changed = changed.with(each.group(), each.queue(), before.with(each.delivery()));
        }
        return changed;
    }

    Deliveries without(List<GroupOffset> list) {
        var changed = this;
        for (var each : list) {
            var before = changed.of(each.group(), each.queue());
            changed = changed.with(each.group(), each.queue(), before.without(each.queueOffset()));
        }
        return changed;
    }

    /// Returns a copy without the popped but unacknowledged messages of the listed groups and queues. The offsets
    /// in `list` are ignored.
    Deliveries withoutQueues(List<GroupOffset> list) {
        var changed = this;
        for (var each : list) changed = changed.with(each.group(), each.queue(), QueueDeliveries.NONE);
        return changed;
    }

    Deliveries withoutGroup(String group) {
        return without(of(group).values(), byGroup.without(group));
    }

    /// Returns a copy without any group's popped but unacknowledged messages in the queues `[first, end)`.
    Deliveries withoutRange(QueueKey first, QueueKey end) {
        if (messages == 0) return this;
        var gone = new ArrayList<QueueDeliveries>();
        for (var queues : byGroup.byName().values())
            gone.addAll(queues.map().subMap(first, end).values());
        return without(gone, byGroup.withoutRange(first, end));
    }

    /// Like `withoutRange`, for one group.
    Deliveries withoutRange(String group, QueueKey first, QueueKey end) {
        return without(of(group).subMap(first, end).values(), byGroup.withoutRange(group, first, end));
    }

    private Deliveries without(Collection<QueueDeliveries> gone, NestedMap<QueueKey, QueueDeliveries> left) {
        return new Deliveries(
                left,
                messages
                        - gone.stream().mapToLong(QueueDeliveries::messageCount).sum(),
                count - gone.stream().mapToInt(QueueDeliveries::deliveryCount).sum());
    }

    /// Iterates over all deliveries, ordered by group, queue and offset.
    Iterator<GroupDelivery> elements() {
        return new Iterator<>() {
            private final Iterator<NestedMap.Element<QueueKey, QueueDeliveries>> queues = byGroup.elements();
            private NestedMap.Element<QueueKey, QueueDeliveries> queue =
                    new NestedMap.Element<>("", new QueueKey("", 0), QueueDeliveries.NONE);
            private Iterator<Delivery> deliveries = queue.value().all().iterator();

            @Override
            public boolean hasNext() {
                return deliveries.hasNext() || queues.hasNext(); // No queue is kept without a delivery.
            }

            @Override
            public GroupDelivery next() {
                if (!deliveries.hasNext()) {
                    queue = queues.next();
                    deliveries = queue.value().all().iterator();
                }
                return new GroupDelivery(queue.name(), queue.key(), deliveries.next());
            }
        };
    }

    private Deliveries with(String group, QueueKey queue, QueueDeliveries deliveries) {
        var before = of(group, queue);
        if (deliveries.isEmpty() && before.isEmpty()) return this;
        return new Deliveries(
                deliveries.isEmpty() ? byGroup.without(group, queue) : byGroup.with(group, queue, deliveries),
                messages + deliveries.messageCount() - before.messageCount(),
                count + deliveries.deliveryCount() - before.deliveryCount());
    }
}
