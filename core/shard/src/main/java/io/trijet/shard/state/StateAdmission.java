// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.name.Names;
import java.util.List;

/// Decides whether a shard's leader may add replicated state: only if every replica can hold it, beside that of its
/// other shards. Owned by the shard's lane.
///
/// The last sixteenth of a node's share is reserved for the catalog, so that consumers cannot lock out the operator.
/// The sixteenth before it is closed to large backlogs of unacknowledged messages and undecided transactions, so that
/// a failing application cannot stop the others. State that came from a larger heap can fill both, so a small catalog
/// and a few small backlogs are admitted whatever the rest takes.
public final class StateAdmission {
    static final int RESERVE_FRACTION = 16;

    /// A backlog below this fraction of the share is small: about 600 messages at the default heap.
    private static final int SMALL_FRACTION = 1024;

    /// A consumer group's unacknowledged messages may take so many times what they leave free for other large backlogs.
    private static final int HELD_PER_FREE = 7;

    private final StateMemory memory;
    private final int shard;

    StateAdmission(StateMemory memory, int shard) {
        this.memory = memory;
        this.shard = shard;
    }

    /// The room for new consumer offsets, locks and archived files. May be negative.
    public long freeBytes() {
        return free(memory.room(shard), 1);
    }

    /// Whether the group may pop new messages.
    public boolean admitsPop(String group) {
        var room = memory.room(shard);
        if (!isSmall(memory.state(shard).deliveryBytes(group), room))
            return memory.deliveryBytes(group) < HELD_PER_FREE * free(room, 2);
        return free(room, 1) > 0 || memory.backlogCount() < SMALL_FRACTION / RESERVE_FRACTION;
    }

    /// Whether one of the delivery's messages may get an invisible time of its own. Its pop has reserved the memory,
    /// unless that was admitted for a larger heap or without a budget.
    public boolean admitsSplit(Delivery delivery) {
        if (delivery.count() == 1) return true;
        var room = memory.room(shard);
        if (room.freeBytes() >= 0) return true;
        var size = memory.size();
        return room.freeBytes() + size.bytes() - size.heldBytes() > 0;
    }

    /// Whether a half message may join so many undecided ones.
    public boolean admitsTransaction(int pendingCount) {
        var room = memory.room(shard);
        return isSmall((long) pendingCount * StateSizes.TRANSACTION, room) || free(room, 2) > 0;
    }

    /// Every replica calls this when the number of its undecided transactions may have changed.
    public void countTransactions(int pendingCount) {
        memory.setTransactions(shard, (long) pendingCount * StateSizes.TRANSACTION);
    }

    /// Whether these changes of the catalog or the key values may be proposed.
    public boolean admits(List<? extends StateChange> changes) {
        if (changes.stream().allMatch(StateAdmission::servesFailedMessages)) return true;
        var before = memory.state(shard);
        var after = before;
        for (var change : changes) after = after.after(change);
        var room = memory.room(shard);
        return after.bytes() - before.bytes() <= Math.max(0, room.freeBytes())
                || after.catalogBytes() <= room.limitBytes() / RESERVE_FRACTION;
    }

    /// A delivery may have to end in one of its group's topics. `max-topics` bounds them.
    private static boolean servesFailedMessages(StateChange change) {
        return change instanceof StateChange.TopicsPut(var topics)
                && topics.stream()
                        .map(TopicConfig::name)
                        .allMatch(name -> Names.isDeadLetterTopic(name) || Names.isRetryTopic(name));
    }

    /// Counts work that was not admitted, and returns the reason for its client.
    public String reject() {
        return memory.reject() + " (" + describe() + ")";
    }

    /// Names the node that limits this shard.
    public String describe() {
        var room = memory.room(shard);
        return "node " + room.node() + " has " + (room.limitBytes() - room.freeBytes()) + " of at most "
                + room.limitBytes() + " bytes of replicated state";
    }

    private static boolean isSmall(long backlogBytes, StateMemory.Room room) {
        return backlogBytes < room.limitBytes() / SMALL_FRACTION;
    }

    private static long free(StateMemory.Room room, int reserves) {
        return room.freeBytes() - reserves * (room.limitBytes() / RESERVE_FRACTION);
    }
}
