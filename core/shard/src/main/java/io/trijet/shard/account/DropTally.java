// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.account;

import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.DropReason;
import io.trijet.protocol.name.Names;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.DropTable;
import io.trijet.shard.state.QueueDeliveries;
import io.trijet.shard.state.StateChange.GroupOffset;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.QueueRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/// Computes which messages one record drops for each consumer group, from the state before that record. It modifies no
/// state. Owned by the shard's lane, for one call on the leader.
final class DropTally {
    private final BrokerState state;
    private final ConsumeQueues queues;
    private final MessageWriter writer;
    private final SortedMap<DropTable.Key, Drop> drops = new TreeMap<>();
    private final List<GroupOffset> watermarks = new ArrayList<>();

    DropTally(BrokerState state, ConsumeQueues queues, MessageWriter writer) {
        this.state = state;
        this.queues = queues;
        this.writer = writer;
    }

    boolean isEmpty() {
        return drops.isEmpty() && watermarks.isEmpty();
    }

    List<Drop> drops() {
        return List.copyOf(drops.values());
    }

    List<GroupOffset> watermarks() {
        return watermarks;
    }

    void add(Drop drop) {
        if (drop.count() > 0 || !drop.isExact()) drops.merge(DropTable.Key.of(drop), drop, Drop::plus);
    }

    /// Counts the expired messages that a consumer offset change skips. If the offset moves back into deleted
    /// messages, records how far the queue is already accounted for, so that they are not counted when the offset
    /// advances again.
    void moved(GroupOffset to) {
        if (queues.minOffset(to.queue()) == 0) return;
        var account = account(to.group(), to.queue());
        expired(to.group(), to.queue(), account, to.queueOffset());
        long settled = Math.min(account.settledEnd(), account.range().minOffset());
        if (settled > Math.max(to.queueOffset(), account.watermark().orElse(0))) mark(to.group(), to.queue(), settled);
    }

    /// Counts the messages that an offset reset skips. A reset also cancels the queue's unacknowledged pops;
    /// messages at or above the new offset are redelivered, so they do not count as dropped.
    void reset(GroupOffset to) {
        moved(to);
        long skipped = account(to.group(), to.queue()).unreadBelow(to.queueOffset());
        for (var delivery : state.deliveries(to.group(), to.queue()).all()) {
            if (delivery.firstOffset() >= to.queueOffset()) break;
            skipped += delivery.countBelow(to.queueOffset());
        }
        add(Drop.of(to.group(), to.queue().topic(), DropReason.RESET, skipped));
    }

    void topicDeleted(String topic) {
        for (var group : ConsumedTopics.groupsOf(state, topic)) {
            offsetsDeleted(group, topic);
            deliveriesDeleted(group, QueueKey.ofTopic(state.deliveriesOf(group), topic));
        }
    }

    /// Counts the messages dropped by deleting a group. Its dead letters remain. Without `cleanOffsets`, its unread
    /// messages also remain, for a later group of the same name.
    void groupDeleted(String group, boolean cleanOffsets) {
        deliveriesDeleted(group, state.deliveriesOf(group));
        if (!cleanOffsets || state.offsetsOf(group).isEmpty()) return;
        for (var topic : ConsumedTopics.of(state, group))
            if (!topic.equals(Names.deadLetterTopic(group))) offsetsDeleted(group, topic);
    }

    private void offsetsDeleted(String group, String topic) {
        var offsets = state.offsetsOf(group);
        var behind = new ArrayList<QueueKey>();
        for (var queue : QueueKey.ofTopic(queues.ranges(), topic).keySet())
            if (!offsets.containsKey(queue)) behind.add(queue);
        // The last messages of a queue may not be indexed yet.
        for (var offset : QueueKey.ofTopic(offsets, topic).entrySet())
            if (offset.getValue() < writer.nextOffset(offset.getKey())) behind.add(offset.getKey());
        for (var queue : behind) {
            var account = account(group, queue);
            expired(group, queue, account, Long.MAX_VALUE);
            add(Drop.of(group, topic, DropReason.DELETION, account.unread()));
        }
    }

    private void deliveriesDeleted(String group, Map<QueueKey, QueueDeliveries> deliveries) {
        deliveries.forEach(
                (queue, popped) -> add(Drop.of(group, queue.topic(), DropReason.DELETION, popped.messageCount())));
    }

    /// Counts the messages that expired while the group's offset did not move. If the group has no offset in the
    /// queue yet and would start at the oldest message, starts tracking from that message.
    void swept(String group, QueueKey queue, int shard) {
        var account = account(group, queue);
        long expired = account.expiredBelow(Long.MAX_VALUE);
        expired(group, queue, account, Long.MAX_VALUE);
        boolean isNew = !account.isTracked()
                && account.unread() > 0
                && (queues.isWhole(queue)
                        || ConsumedTopics.isOwn(group, queue.topic())
                        || isAdded(group, queue, shard));
        if (expired > 0 || isNew) mark(group, queue, account.range().minOffset());
        else if (account.offset().orElse(-1) >= account.watermark().orElse(Long.MAX_VALUE)
                && account.watermark().isPresent()) mark(group, queue, DropTable.NO_WATERMARK);
    }

    /// Returns whether the queue was added after the group started consuming the topic; true if no start is
    /// recorded.
    private boolean isAdded(String group, QueueKey queue, int shard) {
        var counts = state.queueCountsAtStart(group, queue.topic()).orElse(List.of());
        return shard >= counts.size() || queue.queueId() >= counts.get(shard);
    }

    /// Counts the messages missed by a consumer that stores its own offsets and requests a deleted message. A
    /// request for offset 0 is ignored, because the consumer may be new.
    void missed(GroupOffset requested) {
        var known = account(requested.group(), requested.queue());
        if (requested.queueOffset() <= 0) return;
        var own = new QueueAccount(OptionalLong.of(requested.queueOffset()), known.watermark(), known.range());
        expired(requested.group(), requested.queue(), own, Long.MAX_VALUE);
        if (own.expiredBelow(Long.MAX_VALUE) > 0)
            mark(requested.group(), requested.queue(), known.range().minOffset());
    }

    /// Counts the unconsumed messages below `end` that retention has deleted. Skips a queue that still has every
    /// message since its topic was created: lower offsets belonged to a deleted topic of the same name, and were
    /// counted at its deletion. Also skips offsets that never held a message, because deleting other topics raises
    /// an unused queue's first offset.
    private void expired(String group, QueueKey queue, QueueAccount account, long end) {
        long count = account.expiredBelow(Math.min(end, queues.usedEnd(queue)));
        if (count > 0 && !queues.isWhole(queue))
            add(Drop.of(group, queue.topic(), ConsumedTopics.reasonOfExpiry(group, queue.topic()), count));
    }

    private void mark(String group, QueueKey queue, long watermark) {
        watermarks.add(new GroupOffset(group, queue, watermark));
    }

    /// Returns the group's progress in the queue as of the log end, consistent with `state`.
    private QueueAccount account(String group, QueueKey queue) {
        return QueueAccount.of(state, group, queue, new QueueRange(queues.minOffset(queue), writer.nextOffset(queue)));
    }
}
