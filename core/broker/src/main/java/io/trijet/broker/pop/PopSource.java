// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import io.trijet.broker.pop.PopSearch.Outcome;
import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.protocol.Request;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.shard.ShardContext;
import io.trijet.shard.state.QueueDeliveries;
import io.trijet.shard.state.RetryQueues;
import io.trijet.shard.state.StateMachine;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import java.util.Map;
import java.util.OptionalInt;

/// Runs the steps of a pop's search. In each queue it first takes the messages whose invisible time has expired, then
/// new ones.
///
/// Owned by the shard's lane. Each pop starts at a different queue, so that none is starved. A step that finds messages
/// ends the search, so no batch outlives its step; the messages that a step skipped are reflected in the group's
/// offsets. The search passes over a queue while its next message is being loaded, unless it goes by priority.
final class PopSource {
    private final ShardContext context;
    private final PopParts parts;
    private final StateMachine machine;
    private final ConsumeQueues queues;
    private final PopOffsets offsets;
    private final PopReader reader;
    private final Redeliveries redeliveries;
    private final RetryIntake retries;
    private int turn;

    PopSource(ShardContext context, PopParts parts, PopOffsets offsets, DeadDeliveries dead, WaitingPops waiting) {
        this.context = context;
        this.parts = parts;
        this.offsets = offsets;
        machine = parts.machine();
        queues = parts.queues();
        reader = new PopReader(context, queues, parts.log(), new PopLoads(context, waiting::wake));
        redeliveries = new Redeliveries(context, parts, reader, dead);
        retries = new RetryIntake(parts, offsets, reader, waiting::wake);
    }

    PopSearch search(PendingPop pop, GroupConfig group) {
        var request = pop.request();
        var topic = parts.topics().find(request.topic());
        var held = heldQueueIndex(request);
        if (held.isPresent()) return new PopSearch(pop, held.getAsInt(), false);
        if (topic == null
                || pop.onlyReports()
                || !PriorityRule.isByPriority(
                        request, topic, group, context.environment().randomness()))
            return new PopSearch(pop, turn++, false);
        var given = deliveriesOf(request);
        long nowMillis = parts.timers().clock().wallMillis();
        // A lasting backlog would otherwise keep the search from ever reaching the retry queues.
        boolean isOverdue = PriorityRule.isOverdue(given.values(), nowMillis) || retries.hasAnyWork(request, nowMillis);
        return new PopSearch(pop, isOverdue ? topic.readQueues() : 0, true);
    }

    /// Returns the index of the queue that an ordered pop holds under its attempt id. Such a pop repeats one whose
    /// response was lost. If it ended at another queue, its client would never use that id again.
    private OptionalInt heldQueueIndex(Request.Pop pop) {
        if (!pop.ordered() || pop.attemptId().isEmpty() || pop.queueId() >= 0) return OptionalInt.empty();
        for (var each : deliveriesOf(pop).entrySet()) {
            if (!PopRules.isHeldBy(each.getValue(), pop.attemptId())) continue;
            int id = each.getKey().queueId();
            return OptionalInt.of(
                    RetryQueues.isAlias(each.getKey()) ? ownQueueCount(pop) + id - RetryQueues.FIRST_ALIAS : id);
        }
        return OptionalInt.empty();
    }

    private Map<QueueKey, QueueDeliveries> deliveriesOf(Request.Pop pop) {
        return machine.state()
                .deliveriesOf(pop.group())
                .subMap(new QueueKey(pop.topic(), 0), new QueueKey(pop.topic(), Integer.MAX_VALUE));
    }

    /// Runs one step of a search. If `mayTakeNew` is false, it finds only redeliveries.
    Outcome step(PopSearch search, boolean mayTakeNew, long nowMillis) {
        var pop = search.pop();
        var request = pop.request();
        var answer = new PopBatch.Room(
                Math.clamp(request.maxMessages(), 1, limit(Limit.MAX_PULL_MESSAGES)), limit(Limit.MAX_PULL_BYTES));
        var step = new Step(
                search,
                new PopBatch(request, answer, nowMillis, search.isByPriority()),
                new StepBudget(answer, context.tuning()),
                nowMillis);
        int own = ownQueueCount(request);
        int aliases = retries.queueCount(request);
        int count = own + aliases + (search.isByPriority() ? own : 0);
        // Visit nothing twice in a step, because the state does not reflect the batch yet.
        for (int visits = 0; visits < count && !search.isExhausted(count) && step.mayVisitAnother(); visits++) {
            int index = search.nextQueue(count);
            var queue = queueAt(search, index, own, aliases);
            step.budget.spendItems(1);
            if (index < own && offsets.next(request.group(), queue).isEmpty()) {
                if (!search.hasPassedUnstarted() && !offsets.lacksRoomForAdded(request))
                    return step.foundOr(new Outcome.Unstarted());
                search.passedUnstarted();
                continue;
            }
            if (pop.onlyReports() && hasAny(step, queue)) return new Outcome.Available();
            var visit = Visit.IDLE;
            if (search.isByPriority() && index < own) visit = mayTakeNew ? takeNew(step, queue) : Visit.IDLE;
            else if (!pop.onlyReports()) visit = visit(step, queue, mayTakeNew && index < own + aliases);
            if (visit == Visit.REJECTED) return new Outcome.NotLeading();
            // Cached messages must not overtake cold ones of a higher priority.
            if (search.isByPriority() && search.coldCount() > 0) return step.foundOr(search.emptyOutcome());
            search.visited(visit == Visit.HAS_MORE);
        }
        return step.foundOr(search.isExhausted(count) ? search.emptyOutcome() : new Outcome.Unfinished());
    }

    /// Returns a pull limit as it applies to pops, for which it can only be lowered. RocketMQ pops at most 32
    /// messages too, and a node that forwards a pop must be able to decode the response within its own limits.
    private int limit(Limit limit) {
        return (int) Math.min(context.config().limits().get(limit), limit.standard());
    }

    /// Returns the queue at `index` in the search order: first the topic's queues, then the group's retry queues.
    ///
    /// A search by priority visits the topic's queues twice, highest priority first: at the start for new messages,
    /// and at the end for redeliveries.
    private static QueueKey queueAt(PopSearch search, int index, int own, int aliases) {
        var request = search.pop().request();
        if (index >= own + aliases) return ownQueue(request, 2 * own + aliases - 1 - index);
        if (index >= own) return RetryQueues.alias(request.topic(), index - own);
        return ownQueue(request, search.isByPriority() ? own - 1 - index : index);
    }

    /// The state of one step of a pop's search, shared across the queues that it reads.
    record Step(PopSearch search, PopBatch batch, StepBudget budget, long nowMillis) {
        PendingPop pop() {
            return search.pop();
        }

        boolean mayContinue() {
            return !batch.isFull() && !budget.isSpent();
        }

        /// Returns true if the search step may continue with another queue. An ordered pop takes messages from
        /// only one queue, so that a failing message cannot block other queues.
        private boolean mayVisitAnother() {
            return mayContinue() && (batch.count() == 0 || !pop().request().ordered());
        }

        private Outcome foundOr(Outcome other) {
            return batch.count() > 0 ? new Outcome.Found(batch) : other;
        }
    }

    /// The outcome of visiting a queue.
    enum Visit {
        /// The queue has nothing more to examine for now.
        IDLE,
        /// The search has advanced in the queue, and more messages remain to be examined.
        HAS_MORE,
        /// The group's new offset could not be recorded, because this node is no longer the leader.
        REJECTED;

        static Visit of(boolean isRecorded, boolean hasMore) {
            if (!isRecorded) return REJECTED;
            return hasMore ? HAS_MORE : IDLE;
        }
    }

    private Visit visit(Step step, QueueKey queue, boolean mayTakeNew) {
        var request = step.pop().request();
        if (RetryQueues.isAlias(queue)) {
            var intake = mayTakeNew ? retries.takeIn(step, queue) : Visit.IDLE;
            redeliveries.take(step, queue);
            return intake;
        }
        boolean isFree = !request.ordered() || holdsNothing(request, queue);
        boolean isRewound = !isFree && redeliveries.rewind(step, queue);
        if (!redeliveries.take(step, queue)) return Visit.IDLE;
        isFree |= isRewound && (step.batch.count() > 0 || holdsNothing(request, queue));
        return isFree && mayTakeNew && !step.batch.isFull() ? takeNew(step, queue) : Visit.IDLE;
    }

    private boolean holdsNothing(Request.Pop pop, QueueKey queue) {
        return machine.state().deliveries(pop.group(), queue).isEmpty();
    }

    private Visit takeNew(Step step, QueueKey queue) {
        var group = step.pop().request().group();
        long known = offsets.next(group, queue).orElseThrow();
        // Retention may have deleted messages beyond the group's offset.
        long from = Math.max(known, queues.minOffset(queue));
        long end = queues.maxOffset(queue);
        int before = step.batch.count();
        long next = reader.read(queue, from, end, step, new MatchingMessages(step, queue));
        int taken = step.batch.count() - before;
        if (next - from > taken) context.meter().add(BrokerMetric.POP_SKIPPED, next - from - taken);
        if (taken > 0) step.batch.next(queue, next);
        else if (next > known || offsets.isReset(group, queue))
            return Visit.of(offsets.skipTo(group, queue, next), next < end);
        return Visit.IDLE;
    }

    private boolean hasAny(Step step, QueueKey queue) {
        var pop = step.pop().request();
        // Only a pop ends a reset, even in a queue that has nothing to deliver.
        if (offsets.isReset(pop.group(), queue)) return true;
        var given = machine.state().deliveries(pop.group(), queue);
        boolean hasNew = RetryQueues.isAlias(queue)
                ? retries.hasWork(pop.group(), queue, step.nowMillis)
                : queues.maxOffset(queue) > offsets.next(pop.group(), queue).orElse(0);
        if (!pop.ordered()) return hasNew || PopRules.isAnyExpired(given, step.nowMillis);
        return switch (PopRules.turn(given, pop.attemptId(), step.nowMillis)) {
            case NEW -> hasNew;
            case BLOCKED -> false;
            case AGAIN -> true;
        };
    }

    /// Returns the number of messages that the group has not popped yet. It is only a hint for clients, so a
    /// limited number of queues is counted.
    long left(Request.Pop pop) {
        long left = 0;
        int count = Math.min(ownQueueCount(pop), StepBudget.ITEMS.standard());
        for (int index = 0; index < count; index++) {
            var queue = ownQueue(pop, index);
            left += Math.max(
                    0,
                    queues.maxOffset(queue) - offsets.next(pop.group(), queue).orElse(0));
        }
        return left;
    }

    private int ownQueueCount(Request.Pop pop) {
        if (pop.queueId() >= 0) return 1;
        var topic = parts.topics().find(pop.topic());
        return topic == null ? 0 : topic.readQueues();
    }

    private static QueueKey ownQueue(Request.Pop pop, int index) {
        return new QueueKey(pop.topic(), pop.queueId() >= 0 ? pop.queueId() : index);
    }
}
