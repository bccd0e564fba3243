// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.start;

import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.state.StateChange;
import io.trijet.storage.index.QueueKey;

/// Knows whether a queue still has its first message. Owned by the shard's lane.
///
/// A queue begins above 0 if its offsets could otherwise repeat those of a deleted topic (decision 32). The leader
/// logs that first offset when it indexes the queue's first message.
public final class FirstOffsets {
    private final ShardContext context;
    private final StartParts parts;

    public FirstOffsets(ShardContext context, StartParts parts) {
        this.context = context;
        this.parts = parts;
        parts.queues().whenBegun(this::begun);
    }

    private void begun(QueueKey queue, long firstOffset) {
        if (parts.leadership().isHere()) context.lane().post(() -> log(queue, firstOffset));
    }

    private void log(QueueKey queue, long firstOffset) {
        boolean isWanted = parts.isEnabled()
                && parts.topics().find(queue.topic()) != null
                && parts.machine().state().firstOffset(queue).isEmpty()
                && parts.machine().admission().freeBytes() > 0;
        if (isWanted) parts.machine().propose(new StateChange.QueueBegan(queue, firstOffset), AppendListener.NOBODY);
    }

    /// Returns true if retention has deleted none of the queue's messages since its topic was created. For a queue
    /// from before feature level 6, the index can only estimate that.
    boolean isWhole(QueueKey queue) {
        var first = parts.machine().state().firstOffset(queue);
        if (first.isEmpty()) return parts.queues().mayBeWhole(queue);
        return parts.queues().minOffset(queue) <= first.getAsLong();
    }
}
