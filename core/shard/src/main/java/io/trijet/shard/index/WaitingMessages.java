// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.index;

import io.trijet.shard.state.StateSnapshot;
import io.trijet.shard.timer.WaitingMessage;
import io.trijet.storage.StorageContext;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.IndexConfig;
import io.trijet.storage.index.IndexMemory;
import io.trijet.storage.index.TimerIndex;
import io.trijet.storage.index.TimerKey;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Feeds the timer index with the pending delayed messages.
public final class WaitingMessages implements IndexFeeder {
    private final TimerIndex timers;
    /// The counter to notify of changes; null in offline commands.
    private @Nullable TimerCounter counter;

    public WaitingMessages(TimerIndex timers) {
        this.timers = timers;
    }

    /// Sets the counter that is notified of every later change.
    public void countIn(TimerCounter shardCounter) {
        counter = shardCounter;
    }

    /// Opens the timer index. If none exists, because an older version wrote the log or the index was lost,
    /// indexing starts at the oldest delayed message in the consume queues.
    public static TimerIndex open(
            StorageContext context,
            IndexConfig config,
            IndexMemory memory,
            ConsumeQueues queues,
            Consumer<IOException> failed)
            throws IOException {
        var timers = TimerIndex.open(context, config, memory, failed);
        long first = timers.position() == 0 ? first(queues) : 0;
        if (first > 0) timers.resetTo(first);
        return timers;
    }

    private static long first(ConsumeQueues queues) throws IOException {
        long lowest = queues.position();
        for (var queue : queues.ranges().entrySet()) {
            if (!WaitingMessage.isTopic(queue.getKey().topic())) continue;
            var entry = queues.get(queue.getKey(), queue.getValue().minOffset());
            if (entry.isPresent()) lowest = Math.min(lowest, entry.get().record());
        }
        return lowest;
    }

    @Override
    public void add(IndexedMessage message) {
        if (message.preparedTransactionOffset() != 0)
            WaitingMessage.ended(message.sysFlag(), message.preparedTransactionOffset(), message.properties())
                    .ifPresent(timer -> done(timer, message));
        if (WaitingMessage.isTopic(message.queue().topic()))
            WaitingMessage.timer(message.queue().topic(), message.position(), message.properties())
                    .ifPresent(timer -> add(timer, message));
    }

    /// Accepts only the messages that `add` ignores. The others are never part of a batch.
    @Override
    public boolean stage(IndexedMessage message) {
        return message.preparedTransactionOffset() == 0
                && !WaitingMessage.isTopic(message.queue().topic());
    }

    private void add(TimerKey timer, IndexedMessage message) {
        if (timers.add(timer) && counter != null) counter.added(timer, message);
    }

    private void done(TimerKey timer, IndexedMessage ending) {
        if (timers.done(timer) && counter != null) counter.done(timer, ending);
    }

    @Override
    public void topicDeleted(String topic, long record) {
        if (counter != null) counter.topicDeleted(topic, record);
    }

    @Override
    public void restart(long position, StateSnapshot checkpoint) throws IOException {
        timers.resetTo(position);
    }
}
