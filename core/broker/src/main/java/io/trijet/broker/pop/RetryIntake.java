// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import io.trijet.broker.pop.PopSource.Step;
import io.trijet.broker.pop.PopSource.Visit;
import io.trijet.protocol.Request;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.name.Names;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.state.Delivery;
import io.trijet.shard.state.RetryQueues;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateChange.GroupDelivery;
import io.trijet.shard.state.StateChange.GroupOffset;
import io.trijet.shard.topic.BrokerTopics;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Makes the messages of a group's retry topic available to its pops: redriven dead letters, and retries from a time
/// when the group pulled.
///
/// Owned by the shard's lane. One record advances the group's offset in a retry queue and turns the messages that it
/// passes into deliveries that are due and have no attempts, each under the alias in its original topic
/// (`RetryQueues`). So the offset never passes a message that is not scheduled for delivery, and a message for a topic
/// that no consumer pops does not block others.
final class RetryIntake {
    private final PopParts parts;
    private final PopOffsets offsets;
    private final PopReader reader;
    private final Consumer<PendingPop.Key> whenAvailable;

    RetryIntake(PopParts parts, PopOffsets offsets, PopReader reader, Consumer<PendingPop.Key> whenAvailable) {
        this.parts = parts;
        this.offsets = offsets;
        this.reader = reader;
        this.whenAvailable = whenAvailable;
    }

    /// Returns the number of the group's retry queues that the pop searches in addition to its topic's queues.
    int queueCount(Request.Pop pop) {
        var name = Names.retryTopic(pop.group());
        var topic = parts.topics().find(name);
        return topic == null || name.equals(pop.topic()) ? 0 : topic.readQueues();
    }

    /// Returns true if a pop should read the group's retry queue, because it has new messages or a pending offset
    /// reset.
    ///
    /// The queue is left alone if a consumer pulls the retry topic itself, as remoting push consumers do. It is
    /// also left alone during an upgrade, because an older leader would not deliver these messages to pops.
    boolean hasWork(String group, QueueKey alias, long nowMillis) {
        var queue = RetryQueues.stored(group, alias);
        return (from(group, queue) < parts.queues().maxOffset(queue) || offsets.isReset(group, queue))
                && parts.level().current() >= FeatureLevel.OWNERSHIP
                && !parts.memberships().subscriptions(group).containsKey(queue.topic())
                && !PopRules.isAnyExpired(parts.machine().state().deliveries(group, alias), nowMillis)
                && parts.machine().fault(group, List.of(queue)).isEmpty();
    }

    boolean hasAnyWork(Request.Pop pop, long nowMillis) {
        for (int id = 0; id < queueCount(pop); id++)
            if (hasWork(pop.group(), RetryQueues.alias(pop.topic(), id), nowMillis)) return true;
        return false;
    }

    /// Makes the next messages of a retry queue available to pops, by recording them as due for redelivery. Does
    /// nothing while earlier ones are still due. `alias` identifies the retry queue as a virtual queue of the
    /// popped topic.
    Visit takeIn(Step step, QueueKey alias) {
        var group = step.pop().request().group();
        if (!hasWork(group, alias, step.nowMillis())) return Visit.IDLE;
        var queue = RetryQueues.stored(group, alias);
        long from = from(group, queue);
        long end = parts.queues().maxOffset(queue);
        var sorter = new Sorter(queue, from);
        long next = reader.read(queue, from, Math.min(end, from + Delivery.MAX), step, sorter);
        if (next == from && !offsets.isReset(group, queue)) return Visit.IDLE;
        var change = new StateChange.Popped(List.of(new GroupOffset(group, queue, next)), sorter.deliveries(group));
        boolean isRecorded = parts.machine().propose(change, AppendListener.NOBODY);
        for (var target : sorter.pending.keySet()) whenAvailable.accept(new PendingPop.Key(group, target.topic()));
        return Visit.of(isRecorded, next < end);
    }

    private long from(String group, QueueKey queue) {
        return Math.max(offsets.next(group, queue).orElse(0), parts.queues().minOffset(queue));
    }

    /// Assigns a message of a retry queue to its original topic, so that pops of that topic receive it. If this
    /// shard lacks the topic, the message stays pending in the retry queue, as lag, until `StrayRetries` moves it.
    static QueueKey target(BrokerTopics topics, QueueKey queue, MessageProperties properties) {
        return properties
                .get(PropertyNames.RETRY_TOPIC)
                .filter(topic -> !topic.equals(queue.topic()) && topics.find(topic) != null)
                .map(topic -> RetryQueues.alias(topic, queue.queueId()))
                .orElse(queue);
    }

    /// Groups up to `Delivery.MAX` messages of a retry queue by their original topic.
    private final class Sorter implements PopReader.Visitor {
        private final QueueKey queue;
        private final long from;
        /// A bit mask of messages for each target queue; bit i stands for the message at `from + i`.
        private final Map<QueueKey, Long> pending = new TreeMap<>();

        Sorter(QueueKey queue, long from) {
            this.queue = queue;
            this.from = from;
        }

        @Override
        public boolean wants(long queueOffset, QueueEntry entry) {
            return true;
        }

        @Override
        public boolean hasRoom(QueueEntry entry) {
            return true;
        }

        @Override
        public void accept(long queueOffset, MemorySegment message) {
            var target = target(parts.topics(), queue, MessageCodec.properties(message, 0));
            pending.merge(target, 1L << (queueOffset - from), (some, more) -> some | more);
        }

        List<GroupDelivery> deliveries(String group) {
            var deliveries = new ArrayList<GroupDelivery>();
            pending.forEach((target, bits) -> {
                int first = Long.numberOfTrailingZeros(bits);
                deliveries.add(new GroupDelivery(group, target, Delivery.untried(from + first, bits >>> first)));
            });
            return deliveries;
        }
    }
}
