// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.protocol.name.Names;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.RetryQueues;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.TopicStarts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Decides which messages outlive the log because they represent messages of other topics: retries that their group has
/// not consumed, transactions that were given up, and redrive markers. Their topics, called *heirs*, inherit their
/// retention.
///
/// An inheriting topic mixes messages of many topics, so `TopicRetention` gives it the longest retention of any. Owned
/// by the shard's lane.
final class InheritedRetention {
    /// The sentinel position which means that no message is needed.
    static final long NOTHING = Long.MAX_VALUE;

    private final ConsumeQueues queues;
    private final Supplier<BrokerState> state;

    InheritedRetention(ConsumeQueues queues, Supplier<BrokerState> state) {
        this.queues = queues;
        this.state = state;
    }

    static boolean isHeir(String topic) {
        return Names.isRetryTopic(topic)
                || topic.equals(Names.REDRIVE_TOPIC)
                || topic.equals(Names.TRANSACTION_CHECK_TOPIC);
    }

    /// Returns the topics that inherit their retention from other topics, such as retry topics. Includes only those
    /// with a queue or a start position in this shard.
    List<String> inheritingTopics() {
        return Stream.concat(
                        queues.ranges().keySet().stream().map(QueueKey::topic), queues.topicStarts().keySet().stream())
                .filter(InheritedRetention::isHeir)
                .distinct()
                .toList();
    }

    /// Returns the log position from which the topic's messages must be retained. If this replica cannot read the
    /// first needed message, returns 0 to retain everything. The message's file may be corrupt or still being
    /// fetched here, yet intact on other replicas. Returns empty while an index entry is being loaded.
    OptionalLong neededFrom(String topic, long logStart, NeededPositions positions) {
        long start = queues.topicStart(topic);
        boolean isKept = start != TopicStarts.OF_THE_LOG && start < logStart;
        long lowest = NOTHING;
        boolean isKnown = true;
        for (var queue : QueueKey.ofTopic(queues.ranges(), topic).keySet()) {
            long first = Math.max(firstNeeded(queue), isKept ? 0 : queues.minOffset(queue));
            if (first >= queues.maxOffset(queue)) continue;
            var position = positions.atOrBelow(queue, first);
            isKnown &= position.isPresent();
            lowest = Math.min(lowest, position.orElse(NOTHING));
        }
        return isKnown ? OptionalLong.of(lowest) : OptionalLong.empty();
    }

    /// Returns whether all needed messages of the topic are known to lie below the position `end`.
    boolean endsBelow(String topic, long end) {
        return QueueKey.ofTopic(queues.ranges(), topic).keySet().stream()
                .filter(queue -> firstNeeded(queue) < queues.maxOffset(queue))
                .allMatch(queue -> position(queue, queues.maxOffset(queue) - 1).orElse(end) < end);
    }

    /// Returns the offset below which no message of the queue is needed.
    long firstNeeded(QueueKey queue) {
        return Names.isRetryTopic(queue.topic()) ? firstUnfinishedOffset(queue) : 0;
    }

    /// Returns the position from which the topic's messages must not expire, or `NOTHING` if there is no such
    /// limit. Only the topic of redrive markers has one. A marker records that a dead letter was resent, so it must
    /// live as long as that dead letter, which precedes it in the log.
    long expiresBelow(String topic) {
        if (!topic.equals(Names.REDRIVE_TOPIC)) return NOTHING;
        return queues.topicStarts().entrySet().stream()
                .filter(start -> Names.isDeadLetterTopic(start.getKey()) && hasMessages(start.getKey()))
                .mapToLong(Map.Entry::getValue)
                .min()
                .orElse(NOTHING);
    }

    private boolean hasMessages(String topic) {
        return QueueKey.ofTopic(queues.ranges(), topic).values().stream()
                .anyMatch(range -> range.minOffset() < range.maxOffset());
    }

    /// Returns the first offset in a retry queue that its group has not finished. Considers popped but
    /// unacknowledged messages, because a POP group's offset moves past them.
    private long firstUnfinishedOffset(QueueKey queue) {
        var group = Names.groupOf(queue.topic()).orElseThrow();
        long first = state.get().offset(group, queue).orElse(0);
        for (var popped : state.get().deliveriesOf(group).entrySet())
            if (RetryQueues.stored(group, popped.getKey()).equals(queue))
                first = Math.min(first, popped.getValue().oldestOffset(first));
        return first;
    }

    /// Returns the position of the message's record, or empty if this replica does not serve the message.
    private Optional<Long> position(QueueKey queue, long queueOffset) {
        try {
            return queues.get(queue, queueOffset).map(QueueEntry::record);
        } catch (IOException e) {
            throw new UncheckedIOException("retention of queue " + queue, e);
        }
    }
}
