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
    private final OwedTopics owed;
    private final SortedMap<DropTable.Key, Drop> drops = new TreeMap<>();
    private final List<GroupOffset> watermarks = new ArrayList<>();

    DropTally(BrokerState state, ConsumeQueues queues, MessageWriter writer, OwedTopics owed) {
        this.owed = owed;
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

    /// Handles a change of a consumer offset, and counts the skipped messages that retention has deleted. If the
    /// offset moves back into the deleted range, remembers the group's earlier progress, so that those messages are
    /// not wrongly counted when it advances again.
    void moved(GroupOffset to) {
        if (queues.minOffset(to.queue()) == 0) return;
        var account = account(to.group(), to.queue());
        expired(to.group(), to.queue(), account, to.queueOffset());
        if (state.offset(to.group(), to.queue()).orElse(-1) == to.queueOffset()) return;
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
        var backlog = new TopicBacklog(topic, queues, writer);
        for (var group : ConsumedTopics.groupsOf(state, topic)) {
            if (!owed.hasLag(state, group, topic)) continue;
            offsetsDeleted(group, topic, backlog);
            deliveriesDeleted(group, QueueKey.ofTopic(state.deliveriesOf(group), topic));
        }
    }

    /// Counts the messages dropped by deleting a group. Its dead letters remain. Without `cleanOffsets`, its unread
    /// messages also remain, for a later group of the same name.
    void groupDeleted(String group, boolean cleanOffsets) {
        deliveriesDeleted(group, state.deliveriesOf(group));
        if (!cleanOffsets || state.offsetsOf(group).isEmpty()) return;
        for (var topic : ConsumedTopics.of(state, group))
            if (!topic.equals(Names.deadLetterTopic(group)))
                offsetsDeleted(group, topic, new TopicBacklog(topic, queues, writer));
    }

    /// Counts the messages dropped by removing a topic from a group, also if the group has left it.
    void topicRemoved(String group, String topic) {
        deliveriesDeleted(group, QueueKey.ofTopic(state.deliveriesOf(group), topic));
        if (ConsumedTopics.hasStarted(state, group, topic))
            offsetsDeleted(group, topic, new TopicBacklog(topic, queues, writer));
    }

    private void offsetsDeleted(String group, String topic, TopicBacklog backlog) {
        var unread = backlog.of(state, group);
        if (owed.standing(state, group, topic).countsExpiry())
            add(Drop.of(group, topic, ConsumedTopics.reasonOfExpiry(group, topic), unread.expired()));
        add(Drop.of(group, topic, DropReason.DELETION, unread.stored()));
    }

    private void deliveriesDeleted(String group, Map<QueueKey, QueueDeliveries> deliveries) {
        deliveries.forEach(
                (queue, popped) -> add(Drop.of(group, queue.topic(), DropReason.DELETION, popped.messageCount())));
    }

    /// Counts the messages that retention has deleted ahead of the group's offset in this queue. If the group has
    /// no offset yet but is expected to read the whole queue, remembers the queue's first offset, so that later
    /// deletions can be counted.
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

    /// Returns whether the queue was added after the group started consuming the topic. Also returns true if it is
    /// unknown which queues existed then.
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

    /// Counts the messages below `end` that retention deleted before the group consumed them.
    ///
    /// A queue's first offset can also rise for two other reasons, which are not counted. A re-created topic
    /// continues after the offsets of its predecessor, whose messages were counted at its deletion. And an unused
    /// queue's first offset rises when other topics are deleted.
    private void expired(String group, QueueKey queue, QueueAccount account, long end) {
        long count = account.expiredBelow(Math.min(end, queues.usedEnd(queue)));
        if (count > 0 && !queues.isWhole(queue))
            add(Drop.of(group, queue.topic(), ConsumedTopics.reasonOfExpiry(group, queue.topic()), count));
    }

    private void mark(String group, QueueKey queue, long watermark) {
        watermarks.add(new GroupOffset(group, queue, watermark));
    }

    /// Returns the group's progress in the queue. It includes messages that are appended but not yet indexed, to be
    /// consistent with the leader's state.
    private QueueAccount account(String group, QueueKey queue) {
        return QueueAccount.of(state, group, queue, new QueueRange(queues.minOffset(queue), writer.nextOffset(queue)));
    }
}
