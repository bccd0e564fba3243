// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import io.trijet.broker.pop.PopSource.Step;
import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Tunable;
import io.trijet.shard.ShardContext;
import io.trijet.shard.account.UnfinishedDeliveries;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.state.Delivery;
import io.trijet.shard.state.QueueDeliveries;
import io.trijet.shard.state.RetryQueues;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateChange.GroupOffset;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/// Adds the messages of one queue whose invisible time has expired to a pop's batch. Those that its filter no longer
/// matches are skipped, as new ones are. Those under an alias of a retry queue are not filtered, because they may
/// have been redriven on purpose. Owned by the shard's lane.
final class Redeliveries {
    /// The maximum number of `Delivery` entries (sets of popped, unacknowledged messages) that one search step
    /// examines per queue.
    private static final Tunable MAX_DELIVERIES = new Tunable("Redeliveries.MAX_DELIVERIES", 64, 1);

    private final ShardContext context;
    private final PopParts parts;
    private final PopReader reader;
    private final DeadDeliveries dead;
    private final UnfinishedDeliveries unfinished;
    private final int maxDeliveries;

    Redeliveries(ShardContext context, PopParts parts, PopReader reader, DeadDeliveries dead) {
        maxDeliveries = context.tuned(MAX_DELIVERIES);
        this.context = context;
        this.parts = parts;
        this.reader = reader;
        this.dead = dead;
        unfinished = new UnfinishedDeliveries(parts.machine(), parts.queues(), context.meter());
    }

    /// Adds the queue's redeliveries to the batch. Returns false if some are cold.
    ///
    /// An ordered pop then takes none of them. It may repeat a pop whose response was lost, and messages that it
    /// left behind would block the queue until their invisible time expires, and use up an attempt.
    boolean take(Step step, QueueKey queue) {
        int coldCount = step.search().coldCount();
        takeCached(step, queue);
        if (step.search().coldCount() == coldCount) return true;
        if (step.pop().request().ordered()) step.batch().clear();
        return false;
    }

    private void takeCached(Step step, QueueKey queue) {
        var pop = step.pop().request();
        var given = parts.machine().state().deliveries(pop.group(), queue);
        if (given.isEmpty()) return;
        for (var delivery : pop.ordered() ? inOrder(step, given) : due(given, step.nowMillis())) {
            boolean isComplete = take(step, queue, delivery);
            // In an ordered queue, no message may overtake one that cannot be delivered now.
            if (!step.mayContinue() || (pop.ordered() && !isComplete)) return;
        }
    }

    /// Rewinds an ordered group to its first unacknowledged message in the queue. All later messages are delivered
    /// again as if new, which preserves order and uses up none of their retries.
    ///
    /// Returns false if some popped message is still invisible, or if the change cannot be proposed.
    boolean rewind(Step step, QueueKey queue) {
        var group = step.pop().request().group();
        var machine = parts.machine();
        var given = List.copyOf(machine.state().deliveries(group, queue).all());
        if (!given.stream().allMatch(delivery -> PopRules.isExpired(delivery, step.nowMillis()))) return false;
        long second = given.stream().mapToLong(Delivery::firstOffset).min().orElseThrow() + 1;
        // Propose the offset first: if only that is committed, the next pop does the rest.
        boolean isAhead = machine.offset(group, queue).orElse(second) > second;
        if (isAhead
                && !machine.propose(
                        new StateChange.Popped(List.of(new GroupOffset(group, queue, second)), List.of()),
                        AppendListener.NOBODY)) return false;
        for (var delivery : given) {
            var behind = LongStream.range(Math.max(second, delivery.firstOffset()), delivery.end())
                    .filter(delivery::contains)
                    .mapToObj(offset -> new GroupOffset(group, queue, offset))
                    .toList();
            if (!unfinished.end(behind)) return false;
        }
        return true;
    }

    private List<Delivery> due(QueueDeliveries given, long nowMillis) {
        return PopRules.expired(given, nowMillis, maxDeliveries);
    }

    private List<Delivery> inOrder(Step step, QueueDeliveries given) {
        var turn = PopRules.turn(given, step.pop().request().attemptId(), step.nowMillis());
        return turn == PopRules.Turn.AGAIN
                ? given.all().stream().limit(maxDeliveries).toList()
                : List.of();
    }

    /// Redelivers or dead-letters a set of messages that were popped together. Returns false if some are left for a
    /// later pop.
    private boolean take(Step step, QueueKey queue, Delivery delivery) {
        var group = step.pop().request().group();
        boolean isOver = PopRules.isExpired(delivery, step.nowMillis());
        step.budget().spendItems(1);
        if (isOver && dead.isLast(group, delivery)) {
            step.budget().spendItems(delivery.count());
            dead.deadLetter(group, queue, delivery);
            return true;
        }
        var stored = RetryQueues.stored(group, queue);
        long from = skipDeleted(group, queue, delivery, parts.queues().minOffset(stored));
        int attempt = isOver ? delivery.usedAttempts() + 1 : Math.max(1, delivery.attempt());
        var visitor = new Pending(step, queue, delivery, attempt, new ArrayList<>());
        int before = step.batch().count();
        long end = reader.read(stored, from, delivery.end(), step, visitor);
        if (delivery.isOffer())
            context.meter().add(BrokerMetric.POP_RELEASED, step.batch().count() - before);
        skip(visitor.skipped);
        return end >= delivery.end();
    }

    /// Stops tracking the popped messages in `delivery` that retention has deleted, and returns the offset of the
    /// first remaining one.
    private long skipDeleted(String group, QueueKey queue, Delivery delivery, long minOffset) {
        var gone = new ArrayList<GroupOffset>();
        long at = delivery.firstOffset();
        for (; at < delivery.end() && (at < minOffset || !delivery.contains(at)); at++)
            if (delivery.contains(at)) gone.add(new GroupOffset(group, queue, at));
        unfinished.end(gone);
        return at;
    }

    private void skip(List<GroupOffset> messages) {
        if (!messages.isEmpty()
                && parts.machine().propose(new StateChange.Acknowledged(messages), AppendListener.NOBODY))
            context.meter().add(BrokerMetric.POP_SKIPPED, messages.size());
    }

    /// Collects unacknowledged messages for redelivery. Those that still match the pop's filter are added to its
    /// batch, and the others to `skipped`.
    private record Pending(Step step, QueueKey queue, Delivery delivery, int attempt, List<GroupOffset> skipped)
            implements PopReader.Visitor {
        @Override
        public boolean wants(long queueOffset, QueueEntry entry) {
            return delivery.contains(queueOffset);
        }

        @Override
        public boolean hasRoom(QueueEntry entry) {
            return step.batch().hasRoom(entry.size());
        }

        @Override
        public void accept(long queueOffset, MemorySegment message) {
            if (RetryQueues.isAlias(queue) || MatchingMessages.matches(step, message))
                step.batch().add(PoppedMessage.copyOf(queue, queueOffset, attempt, message));
            else skipped.add(new GroupOffset(step.pop().request().group(), queue, queueOffset));
        }
    }
}
