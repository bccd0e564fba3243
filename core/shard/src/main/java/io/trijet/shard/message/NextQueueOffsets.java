// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.message;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import java.util.HashMap;
import java.util.Map;

/// The next offset of each queue at the end of the log, from which the leader numbers messages.
///
/// Owned by the shard's lane. Built when leadership begins, from the index, which ends at the safe end, and a scan from
/// there to the end of the log; invalid once leadership ends.
public final class NextQueueOffsets {
    private static final Tunable MIN_PRUNED_SIZE = new Tunable("NextQueueOffsets.MIN_PRUNED_SIZE", 1024, 1);

    private final ConsumeQueues index;
    private final Map<QueueKey, Long> next = new HashMap<>();
    private final int minPrunedSize;
    private int prunedSize;

    public NextQueueOffsets(ConsumeQueues index, Tuning tuning) {
        minPrunedSize = tuning.get(MIN_PRUNED_SIZE);
        this.index = index;
        prunedSize = minPrunedSize;
        index.starts().whenDropped(this::dropped);
    }

    /// Forgets a queue that the index has dropped, unless it has unindexed messages. Consumers now start at its
    /// floor, which may exceed `end`, so its next message must get that offset.
    private void dropped(QueueKey queue, long end) {
        if (next.getOrDefault(queue, end) > end) index.pinFirstOffset(queue, end);
        else next.remove(queue);
    }

    /// Records the queue offset of a message found in the log's uncommitted tail.
    public void saw(QueueKey queue, long queueOffset) {
        if (!next.containsKey(queue)) index.pinFirstOffset(queue, queueOffset);
        next.merge(queue, queueOffset + 1, Math::max);
    }

    /// Returns the offset of the queue's next message.
    public long next(QueueKey queue) {
        var known = next.get(queue);
        return known == null ? index.maxOffset(queue) : known;
    }

    /// Records that `count` messages were appended to the queue, starting at `queueOffset`.
    void advance(QueueKey queue, long queueOffset, int count) {
        assert queueOffset == next(queue) : queue + " at " + queueOffset + ", expected " + next(queue);
        if (next.put(queue, queueOffset + count) == null) index.pinFirstOffset(queue, queueOffset);
        if (next.size() > 2 * prunedSize) prune();
    }

    /// Removes the entries that the index has caught up with. Otherwise the queues of deleted topics would stay
    /// forever.
    private void prune() {
        next.entrySet().removeIf(known -> index.maxOffset(known.getKey()) >= known.getValue());
        prunedSize = Math.max(minPrunedSize, next.size());
    }

    public void clear() {
        next.clear();
        index.unpinFirstOffsets();
    }
}
