// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import io.trijet.protocol.Request;
import io.trijet.protocol.Result;
import io.trijet.shard.state.Delivery;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateChange.GroupDelivery;
import io.trijet.shard.state.StateChange.GroupOffset;
import io.trijet.storage.index.QueueKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;

/// The messages that one pop receives, the state change that records their delivery, and the response.
final class PopBatch {
    /// The limits of one response.
    record Room(int messages, int bytes) {}

    private static final Comparator<PoppedMessage> BY_PLACE =
            Comparator.comparing(PoppedMessage::queue).thenComparingLong(PoppedMessage::queueOffset);

    private final Request.Pop pop;
    private final Room room;
    private final long poppedMillis;
    private final boolean isByPriority;
    private final List<GroupOffset> next = new ArrayList<>();
    private final List<PoppedMessage> messages = new ArrayList<>();
    private long bytes;

    PopBatch(Request.Pop pop, Room room, long poppedMillis, boolean isByPriority) {
        this.isByPriority = isByPriority;
        this.pop = pop;
        this.room = room;
        this.poppedMillis = poppedMillis;
    }

    int count() {
        return messages.size();
    }

    int redeliveredCount() {
        int count = 0;
        for (var message : messages) if (message.attempt() > 1) count++;
        return count;
    }

    long bytes() {
        return bytes;
    }

    /// Returns true if a message of this size fits into the batch. The first message always fits.
    boolean hasRoom(long size) {
        return messages.isEmpty() || (messages.size() < room.messages && bytes + size <= room.bytes);
    }

    boolean isFull() {
        return !hasRoom(1);
    }

    /// Returns the time at which the messages become visible again.
    long dueMillis() {
        return poppedMillis + (pop.isOffer() ? Delivery.OFFER_MILLIS : pop.invisibleMillis());
    }

    void add(PoppedMessage message) {
        messages.add(message);
        bytes += message.bytes().byteSize();
    }

    /// Removes all messages, which must be redeliveries.
    void clear() {
        assert next.isEmpty() : "offsets have advanced: " + next;
        messages.clear();
        bytes = 0;
    }

    /// Records the group's next offset in a queue.
    void next(QueueKey queue, long queueOffset) {
        next.add(new GroupOffset(pop.group(), queue, queueOffset));
    }

    /// Returns the state change that records this batch as popped. Messages with nearby offsets share one
    /// `Delivery` entry where possible.
    StateChange.Popped change() {
        var deliveries = new ArrayList<GroupDelivery>();
        var alike = messages.stream()
                .sorted(Comparator.comparingInt(PoppedMessage::attempt).thenComparing(BY_PLACE))
                .toList();
        for (int i = 0; i < alike.size(); ) {
            var first = alike.get(i);
            long pending = 0;
            for (; i < alike.size() && isNear(first, alike.get(i)); i++)
                pending |= 1L << (alike.get(i).queueOffset() - first.queueOffset());
            deliveries.add(new GroupDelivery(pop.group(), first.queue(), delivery(first, pending)));
        }
        return new StateChange.Popped(next, deliveries);
    }

    private static boolean isNear(PoppedMessage first, PoppedMessage other) {
        return first.attempt() == other.attempt()
                && first.queue().equals(other.queue())
                && other.queueOffset() - first.queueOffset() < Delivery.MAX;
    }

    private Delivery delivery(PoppedMessage first, long pending) {
        return new Delivery(
                first.queueOffset(),
                pending,
                first.attempt(),
                poppedMillis,
                dueMillis(),
                pop.ordered() ? pop.attemptId() : "",
                pop.isOffer());
    }

    /// Builds the response, with the messages grouped by queue. In a pop by priority, the queues stay in the order
    /// in which they were read. `left` is the number of messages that remain to be popped.
    Result.Popped result(long left) {
        var ranks = new HashMap<QueueKey, Integer>();
        if (isByPriority) for (var message : messages) ranks.putIfAbsent(message.queue(), ranks.size());
        messages.sort(Comparator.<PoppedMessage>comparingInt(message -> ranks.getOrDefault(message.queue(), 0))
                .thenComparing(BY_PLACE));
        return new Result.Popped(
                poppedMillis,
                pop.invisibleMillis(),
                left,
                messages.stream().map(PoppedMessage::bytes).toList());
    }
}
