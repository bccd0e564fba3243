// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/// The messages that one group of version 5 consumers was sent and has acknowledged, checked during the run.
public final class GroupLedger {
    /// A delivered message with its queue and offset.
    public record Delivery(String id, QueueId queue, long queueOffset) {}

    private final String group;
    private final boolean isOrdered;
    private final Consumer<String> violated;
    private final DeliveryLedger fates;

    /// The delivered offsets for which no acknowledgement has been sent, by queue.
    private final Map<QueueId, TreeSet<Long>> untouched = new HashMap<>();

    private final Set<Delivery> touched = new HashSet<>();

    public GroupLedger(String group, boolean isOrdered, Consumer<String> violated) {
        this.group = group;
        this.isOrdered = isOrdered;
        this.violated = violated;
        fates = new DeliveryLedger(group, violation -> violated.accept(violation.toString()));
    }

    public boolean isOrdered() {
        return isOrdered;
    }

    /// Records that the message's send was acknowledged.
    public void sent(String id) {
        fates.acknowledged(id);
    }

    /// Records a delivered batch. In an ordered group, it must start at or before its queue's first unacknowledged
    /// message.
    public void delivered(List<Delivery> batch) {
        var first = batch.getFirst();
        var open = untouched.computeIfAbsent(first.queue, _ -> new TreeSet<>());
        if (isOrdered && open.lower(first.queueOffset) != null)
            violated.accept(group + " got " + first + " before it had acknowledged offset " + open.first());
        for (var each : batch)
            if (!touched.contains(each))
                untouched.computeIfAbsent(each.queue, _ -> new TreeSet<>()).add(each.queueOffset);
    }

    /// Records that a consumer has sent an acknowledgement, whose outcome may never be known.
    public void acknowledging(Delivery message) {
        touched.add(message);
        untouched.getOrDefault(message.queue, new TreeSet<>()).remove(message.queueOffset);
    }

    public void acknowledged(String id) {
        fates.consumed(id);
    }

    /// Records that a consumer failed the message and requested dead-lettering. It stays owed until it is found in
    /// the dead-letter queue.
    public void givingUp(Delivery message) {
        acknowledging(message);
        fates.failed(message.id);
    }

    /// Records that the message was found in the dead-letter queue. That is valid only after `givingUp`, since no
    /// listener exhausts the group's retries.
    public void deadLettered(String id) {
        fates.deadLettered(id);
    }

    public boolean isDone() {
        return fates.isSettled();
    }

    public int owedCount() {
        return fates.owed().size();
    }

    /// Checks that nothing is owed. Call once the group has had time to consume everything.
    public void checkDone() {
        fates.checkSettled("after the faults");
    }
}
