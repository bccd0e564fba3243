// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import io.trijet.broker.pop.PopSearch.Outcome;
import io.trijet.broker.pull.PullAdmission;
import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.controller.group.SubscriptionGroups;
import io.trijet.dispatch.access.AccessControl;
import io.trijet.environment.Tunable;
import io.trijet.protocol.Request;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import io.trijet.protocol.body.Subscription;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.Leadership;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.append.AppendOutcome;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.state.RetryQueues;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateChange.GroupOffset;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.state.StateProposals;
import io.trijet.storage.index.QueueKey;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Handles pops: gives each consumer messages that no other member of its group holds, or lets it wait for some. A
/// request that only asks whether messages are available waits in the same way.
///
/// Owned by the shard's lane. Only the leader serves pops: a delivery enters its state immediately, and the response is
/// sent once it is committed. Waiting pops are served in arrival order, when new messages arrive and when the invisible
/// time of popped ones expires.
public final class PopHandler implements Feature {
    /// The maximum number of start offsets per record, chosen to keep the record small even with the longest names.
    private static final Tunable MAX_STARTS = new Tunable("PopHandler.MAX_STARTS", 1024, 1);

    private final PopParts parts;
    private final ShardContext context;
    private final SubscriptionGroups groups;
    private final AccessControl access;
    private final StateMachine machine;
    private final DeadDeliveries dead;
    private final PopOffsets offsets;
    private final PopSource source;
    private final WaitingPops waiting;
    private final PopMemory memory;
    private final Handovers handovers;
    private final int maxStarts;
    private boolean isDraining;

    public PopHandler(ShardContext context, PopParts parts, SubscriptionGroups groups) {
        maxStarts = context.tuned(MAX_STARTS);
        this.context = context;
        this.parts = parts;
        this.groups = groups;
        access = parts.access();
        machine = parts.machine();
        dead = new DeadDeliveries(context, parts, groups, this::ended);
        offsets = new PopOffsets(parts);
        waiting = new WaitingPops(context, parts, new Resumption());
        source = new PopSource(context, parts, offsets, dead, waiting);
        memory = new PopMemory(context, this::serveDeferred);
        handovers = new Handovers(context, parts);
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(Request.Pop.class, (pop, exchange) -> pop(pop, exchange, false));
        handlers.on(Request.Notification.class, (wait, exchange) -> pop(popOf(wait), exchange, true));
        handlers.on(Request.ConfirmOffers.class, handovers::confirm);
        parts.arrivals().listen((queue, _, _) -> waiting.arrived(queue));
        parts.arrivals().onFetched(waiting::arrived);
    }

    @Override
    public void leadership(Leadership leadership) {
        waiting.reroute();
    }

    @Override
    public void rebuilt() {
        waiting.reroute();
    }

    @Override
    public void draining() {
        isDraining = true;
        waiting.reroute();
    }

    @Override
    public void everySecond() {
        long count = parts.leadership().isHere() ? machine.state().invisibleCount() : 0;
        parts.gauges().set(BrokerMetric.POPPED_INVISIBLE, context.number(), count);
    }

    private static Request.Pop popOf(Request.Notification wait) {
        var all = Subscription.of(wait.topic(), Subscription.TAG, Subscription.ALL, 0);
        return new Request.Pop(
                wait.group(),
                wait.topic(),
                wait.queueId(),
                1,
                PopRules.MAX_INVISIBLE_MILLIS,
                wait.pollMillis(),
                true,
                all,
                wait.ordered(),
                wait.attemptId(),
                false);
    }

    private void pop(Request.Pop request, Exchange exchange, boolean onlyReports) {
        var tooEarly = parts.level().rejection(FeatureLevel.POP, "POP consumers");
        if (exchange.rejectIfPresent(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, tooEarly)) return;
        if (request.isOffer() && handovers.rejectsOffer(exchange)) return;
        exchange.keepOnly(exchange.request().content(), exchange.request().fields());
        var topic = parts.topics().find(request.topic());
        var group = groups.find(request.group());
        long now = context.clock().nanos();
        switch (PopRules.admit(request, group, topic)) {
            case PullAdmission.Rejected(int code, var why) -> {
                context.meter().add(BrokerMetric.PULLS_REFUSED, 1);
                exchange.reject(code, why);
            }
            case PullAdmission.Admitted(var _, var filter) ->
                serve(new PendingPop(
                        group != null && group.orderly() ? request.inOrder() : request,
                        filter,
                        exchange,
                        access.table(),
                        now + holdNanos(request, exchange),
                        now,
                        onlyReports,
                        false));
        }
    }

    private long holdNanos(Request.Pop request, Exchange exchange) {
        long max = exchange.request().maxHoldNanos(context.config().limits().get(Limit.MAX_PULL_HOLD));
        long requested = Math.clamp(request.pollMillis(), 0, Duration.ofDays(1).toMillis());
        return Math.min(max, Duration.ofMillis(requested).toNanos());
    }

    /// Starts searching for messages for a pop. Returns true if the pop has been answered, or will be without
    /// waiting for new messages.
    private boolean serve(PendingPop pop) {
        var search = source.search(pop, groups.config(pop.request().group()));
        // The first step of an SQL filter is as expensive as any other, and many pops can arrive in one pass.
        if (pop.filter().isEmpty() || !waiting.hasSearches()) return step(search, false);
        pause(search);
        return false;
    }

    private void serveDeferred(PendingPop pop) {
        if (parts.leadership().isHere()) serve(pop);
        else pop.exchange().reroute();
    }

    /// Runs one step of a pop's search for messages. Returns true if the pop was served, or has failed with an
    /// exception.
    private boolean step(PopSearch search, boolean isStale) {
        boolean[] isServed = {true};
        search.pop().exchange().guard(() -> isServed[0] = continueSearch(search, isStale));
        return isServed[0];
    }

    private boolean continueSearch(PopSearch search, boolean isStale) {
        var pop = search.pop();
        var rejection = rejection(pop);
        if (rejection != null) {
            pop.exchange().answer(rejection);
            return true;
        }
        if (memory.isFull() && !pop.onlyReports()) {
            memory.defer(pop).ifPresent(why -> tooMany(pop, why));
            return true;
        }
        long begunNanos = context.clock().nanos();
        var group = pop.request().group();
        boolean mayTakeNew = pop.onlyReports() || mayTakeNew(group);
        var outcome = source.step(search, mayTakeNew, parts.timers().clock().wallMillis());
        switch (outcome) {
            case Outcome.Found(var batch) -> deliver(pop, batch, begunNanos);
            case Outcome.Available() -> whenStarted(pop, () -> answer(pop, true, false));
            case Outcome.Unstarted() -> start(pop);
            case Outcome.NotLeading() -> rejectAsFollower(pop.exchange());
            case Outcome.Unfinished() -> pause(search);
            case Outcome.Cold() -> awaitLoad(search.pop(), isStale);
            case Outcome.NoRoom(var why) -> tooMany(pop, why);
            case Outcome.Exhausted() -> {
                if (mayTakeNew) await(pop, isStale);
                else pop.exchange().reject(ResponseCode.SYSTEM_BUSY, rejectNew(group));
            }
        }
        return !(outcome instanceof Outcome.Unfinished
                        || outcome instanceof Outcome.Cold
                        || outcome instanceof Outcome.Exhausted)
                || (!mayTakeNew && pop.exchange().isAnswered());
    }

    private void deliver(PendingPop pop, PopBatch batch, long begunNanos) {
        var request = pop.request();
        parts.traffic()
                .out(
                        request.group(),
                        new QueueKey(request.topic(), Math.max(0, request.queueId())),
                        batch.count(),
                        batch.bytes(),
                        begunNanos);
        parts.traffic().statistics().redelivered(request.group(), batch.redeliveredCount());
        context.meter().add(BrokerMetric.MESSAGES_OUT, batch.count());
        context.meter().add(BrokerMetric.MESSAGE_BYTES_OUT, batch.bytes());
        var change = batch.change();
        var takeBack = handovers.begin(pop.exchange(), change.deliveries());
        var answer = whenStored(pop, () -> {
            if (handovers.keep(change.deliveries())) pop.exchange().answer(batch.result(source.left(request)));
            else respondEmpty(pop);
        });
        AppendListener waiter = outcome -> {
            memory.release(batch.bytes());
            if (outcome == AppendOutcome.UNKNOWN) takeBack.run();
            answer.reported(outcome);
        };
        if (propose(pop, change, waiter)) memory.hold(batch.bytes());
        waiting.visibleAt(pop.key(), batch.dueMillis());
    }

    private static void answer(PendingPop query, boolean hasMessage, boolean isFull) {
        query.exchange().answer(new Result.Available(hasMessage, isFull));
    }

    /// Assigns the group's start offsets. They are committed before the pop is served, because a new leader could
    /// otherwise start the group at later offsets.
    private void start(PendingPop pop) {
        if (isRejectedForMemory(pop)) return;
        offsets.findStarts(pop.request(), memory.holdUntilCalled(pop, starts -> {
            if (starts.isPresent()) pop.exchange().guard(() -> start(pop, starts.get()));
            else
                pop.exchange()
                        .reject(
                                ResponseCode.SYSTEM_BUSY,
                                "the start offset of group " + pop.request().group() + " in topic "
                                        + pop.request().topic()
                                        + " depends on a broker name that is not responding; try again");
        }));
    }

    /// Rejects a pop that has no room to wait for its group's start offsets, and returns true if so. The response
    /// is an error also for a notification, because "no message" must not precede the commit of those offsets.
    private boolean isRejectedForMemory(PendingPop pop) {
        return pop.exchange().rejectIfPresent(ResponseCode.SYSTEM_BUSY, memory.startRejection(pop));
    }

    private void start(PendingPop pop, List<GroupOffset> starts) {
        var fault = machine.fault(
                pop.request().group(), starts.stream().map(GroupOffset::queue).toList());
        if (pop.exchange().rejectIfPresent(ResponseCode.SYSTEM_BUSY, fault)) return;
        int from = 0;
        // Only the last record needs a listener: if an earlier one is rejected, so is the last.
        for (; starts.size() - from > maxStarts; from += maxStarts)
            machine.propose(
                    new StateChange.OffsetsCommitted(starts.subList(from, from + maxStarts)), AppendListener.NOBODY);
        var last = new StateChange.OffsetsCommitted(starts.subList(from, starts.size()));
        propose(pop, last, whenStored(pop, () -> serve(pop)));
    }

    /// Proposes a state change for the pop. If this node is not the leader, rejects the pop and returns false.
    private boolean propose(PendingPop pop, StateChange change, AppendListener listener) {
        if (parts.appender().isOpen()) return machine.propose(change, memory.holdUntilReported(pop, listener));
        rejectAsFollower(pop.exchange());
        return false;
    }

    private @Nullable Response rejection(PendingPop pop) {
        if (!parts.leadership().isHere()) return parts.leadership().notLeader();
        if (!parts.pending().hasRoom(0)) return StateProposals.OVERLOADED;
        var request = pop.request();
        var group = request.group();
        var topic = parts.topics().find(request.topic());
        var fault = PopRules.rejection(request, groups.find(group), topic);
        if (fault != null) return Response.reject(fault.code(), fault.why());
        // Messages that were popped now would use up an attempt without reaching the consumer.
        if (parts.leadership().lacksReplica() && offsets.mayStartLater(request)) return uncommittedStart(request);
        return access.revoked(pop.access(), pop.exchange().request()).orElse(null);
    }

    /// Returns true if the limits allow the group to pop new messages. Messages whose invisible time has expired
    /// are redelivered regardless, because their consumers may be dead.
    private boolean mayTakeNew(String group) {
        boolean isBelowMax =
                machine.state().invisibleCount() < maxInvisible() || invisibleCount(group) < maxInvisible();
        return isBelowMax && machine.admission().admitsPop(group);
    }

    private String rejectNew(String group) {
        long count = invisibleCount(group);
        boolean isMemory = count < maxInvisible() && !machine.admission().admitsPop(group);
        return "group " + group + " has " + count + " unacknowledged messages: "
                + (isMemory ? machine.admission().reject() : "max-invisible-per-group = " + maxInvisible());
    }

    private int maxInvisible() {
        return context.config().limits().count(Limit.MAX_INVISIBLE_PER_GROUP);
    }

    private long invisibleCount(String group) {
        long count = 0;
        for (var each : machine.state().deliveriesOf(group).values()) count += each.messageCount();
        return count;
    }

    /// Returns a listener that runs `then` even if only this node has stored the record, because losing a delivery
    /// only repeats it. Losing a start offset can skip messages, so the pop fails while that is possible.
    private AppendListener whenStored(PendingPop pop, Runnable then) {
        var exchange = pop.exchange();
        return outcome -> exchange.endStored(outcome, "leadership was lost while messages were being popped", () -> {
            if (outcome == AppendOutcome.SAFE || !offsets.mayStartLater(pop.request())) then.run();
            else exchange.answer(uncommittedStart(pop.request()));
        });
    }

    private static Response uncommittedStart(Request.Pop pop) {
        return Response.reject(
                ResponseCode.SERVICE_NOT_AVAILABLE,
                "the start offset of group " + pop.group() + " in topic " + pop.topic()
                        + " is not fsynced or replicated yet; try again");
    }

    private void rejectAsFollower(Exchange exchange) {
        exchange.answer(parts.leadership().notLeader());
    }

    private void pause(PopSearch search) {
        if (search.pop().searchDeadlineNanos() - context.clock().nanos() <= 0) {
            giveUp(search.pop());
            waiting.wakeWaiting(search.pop().key());
        } else if (isDraining) search.pop().exchange().reroute();
        else waiting.pause(search).ifPresent(why -> tooMany(search.pop(), why));
    }

    /// Parks a pop that found only cold messages. If `isStale`, their load may have completed during its search.
    private void awaitLoad(PendingPop pop, boolean isStale) {
        if (pop.searchDeadlineNanos() - context.clock().nanos() <= 0) giveUp(pop);
        else if (isDraining) pop.exchange().reroute();
        else waiting.awaitLoad(pop).ifPresent(why -> tooMany(pop, why));
        if (isStale) waiting.wakeWaiting(pop.key());
    }

    /// Ends a search at its deadline, because messages popped after the client's timeout would use up an attempt.
    /// Loads continue, for the group's next pop.
    private void giveUp(PendingPop pop) {
        if (pop.hasMetCold() && pop.isShortPoll()) {
            context.meter().add(BrokerMetric.REQUESTS_BUSY, 1);
            pop.exchange()
                    .reject(ResponseCode.SYSTEM_BUSY, "the next messages are still being read from disk; try again");
        } else respondEmpty(pop);
    }

    /// Parks a pop that found no messages. If some may have arrived during its search (`isStale`), wakes the
    /// longest-waiting pop to search again.
    private void await(PendingPop pop, boolean isStale) {
        if (pop.deadlineNanos() - context.clock().nanos() <= 0) respondEmpty(pop);
        else if (isDraining) pop.exchange().reroute();
        else waiting.await(pop).ifPresent(why -> tooMany(pop, why));
        if (isStale) waiting.wakeWaiting(pop.key());
    }

    private void tooMany(PendingPop pop, String why) {
        context.meter().add(BrokerMetric.PULLS_TOO_MANY, 1);
        if (pop.onlyReports()) answer(pop, false, true);
        else pop.exchange().reject(ResponseCode.POLLING_FULL, why);
    }

    private void respondEmpty(PendingPop pop) {
        parts.traffic().missed();
        whenStarted(pop, () -> {
            if (pop.onlyReports()) answer(pop, false, false);
            else pop.exchange().reject(ResponseCode.POLLING_TIMEOUT, "no message yet");
        });
    }

    /// Runs `answer` once the group's start offsets are committed, whichever request proposed them. Otherwise a new
    /// leader could choose later start offsets, and the group would miss messages that were sent after this
    /// response.
    private void whenStarted(PendingPop pop, Runnable answer) {
        if (!offsets.isStarting(pop.request())) {
            answer.run();
        } else if (!parts.appender().isOpen()) {
            rejectAsFollower(pop.exchange());
        } else if (!parts.pending().hasRoom(0)) {
            pop.exchange().answer(StateProposals.OVERLOADED);
        } else if (!isRejectedForMemory(pop)) {
            machine.flushOffsets();
            parts.appender().whenSafe(memory.holdUntilReported(pop, whenStored(pop, answer)));
        }
    }

    /// Schedules a wake-up of the waiting pops for `dueMillis`, when popped messages become visible again.
    void visibleAt(PendingPop.Key key, long dueMillis) {
        waiting.visibleAt(key, dueMillis);
    }

    Handovers handovers() {
        return handovers;
    }

    /// Called when a pull consumer reaches the end of the queue. Its group may have switched from POP to pull, so
    /// popped messages whose invisible time has expired are moved to the retry topic.
    public void pulled(String group, QueueKey queue) {
        if (parts.leadership().isHere()) dead.retryDue(group, queue);
    }

    /// Called when an operator has reset the group's offset in the queue. Wakes the waiting pops, which may now
    /// find messages.
    public void reset(String group, QueueKey queue) {
        waiting.wake(new PendingPop.Key(group, queue.topic()));
    }

    /// Called when a popped message is acknowledged or otherwise finished. Wakes the waiting pops if it may have
    /// been blocking its queue, as it does in ordered consumption.
    void ended(GroupOffset message) {
        var left = machine.state().deliveries(message.group(), message.queue());
        if (left.isEmpty() || RetryQueues.isAlias(message.queue()))
            waiting.wake(new PendingPop.Key(message.group(), message.queue().topic()));
    }

    /// Resumes waiting pops.
    private final class Resumption implements WaitingPops.Server {
        @Override
        public boolean serve(PendingPop pop) {
            return PopHandler.this.serve(pop);
        }

        @Override
        public void resume(PopSearch search, boolean isStale) {
            if (step(search, isStale)) waiting.wakeWaiting(search.pop().key());
        }

        @Override
        public void expire(PendingPop pop) {
            pop.exchange().guard(() -> respondEmpty(pop));
        }

        @Override
        public void giveUp(PendingPop pop) {
            pop.exchange().guard(() -> PopHandler.this.giveUp(pop));
        }
    }
}
