// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.account;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Meter;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.DropReason;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.state.RetryQueues;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateChange.GroupOffset;
import io.trijet.shard.state.StateMachine;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import java.util.List;
import java.util.stream.LongStream;

/// Ends deliveries that no consumer has acknowledged, and counts as dropped those whose message is gone. Owned by the
/// shard's lane.
public record UnfinishedDeliveries(StateMachine machine, ConsumeQueues queues, Meter meter) {
    /// The maximum number of messages per state change, chosen so that the change fits in a small log record even
    /// with the longest group and topic names.
    private static final Tunable MAX_AT_ONCE = new Tunable("UnfinishedDeliveries.MAX_AT_ONCE", 512, 1);

    /// Stops tracking the given popped but unacknowledged messages, and counts those that no longer exist as
    /// dropped. All must belong to one group and queue. Returns false if this node is not the leader.
    public boolean end(List<GroupOffset> messages) {
        if (messages.isEmpty()) return true;
        var group = messages.getFirst().group();
        var queue = messages.getFirst().queue();
        var stored = RetryQueues.stored(group, queue);
        long minOffset = queues.minOffset(stored);
        long gone =
                messages.stream().filter(each -> each.queueOffset() < minOffset).count();
        var drop = Drop.of(
                group, queue.topic(), queues.isWhole(stored) ? DropReason.DELETION : DropReason.RETENTION, gone);
        if (!machine.propose(new StateChange.Acknowledged(messages), List.of(drop), AppendListener.NOBODY))
            return false;
        meter.add(BrokerMetric.POPPED_GONE, gone);
        return true;
    }

    /// Returns a batch of the queue's popped messages that have been deleted and whose invisible time has expired.
    public List<GroupOffset> expired(String group, QueueKey queue, long nowMillis, Tuning tuning) {
        long minOffset = queues.minOffset(RetryQueues.stored(group, queue));
        return machine.state().deliveries(group, queue).all().stream()
                .limit(tuning.get(MAX_AT_ONCE))
                .takeWhile(delivery -> delivery.firstOffset() < minOffset)
                .filter(delivery -> delivery.dueMillis() <= nowMillis)
                .flatMapToLong(delivery -> LongStream.range(delivery.firstOffset(), Math.min(delivery.end(), minOffset))
                        .filter(delivery::contains))
                .limit(tuning.get(MAX_AT_ONCE))
                .mapToObj(offset -> new GroupOffset(group, queue, offset))
                .toList();
    }
}
