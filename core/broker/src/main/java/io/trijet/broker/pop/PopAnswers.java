// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Tunable;
import io.trijet.protocol.Request;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.append.Write;
import io.trijet.shard.request.Completion;
import io.trijet.shard.request.WaitReason;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateChange.GroupOffset;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.state.StateProposals;
import java.util.List;
import java.util.function.LongSupplier;

/// Responds to pops, once the records on which a response depends are stored: the pop's deliveries, and its group's
/// start offsets. Owned by the shard's lane.
final class PopAnswers {
    /// The maximum number of start offsets per record, chosen to keep the record small even with the longest names.
    private static final Tunable MAX_STARTS = new Tunable("PopAnswers.MAX_STARTS", 1024, 1);

    private final ShardContext context;
    private final PopParts parts;
    private final StateMachine machine;
    private final PopOffsets offsets;
    private final Handovers handovers;
    private final int maxStarts;

    PopAnswers(ShardContext context, PopParts parts, PopOffsets offsets, Handovers handovers) {
        this.context = context;
        this.parts = parts;
        this.offsets = offsets;
        this.handovers = handovers;
        machine = parts.machine();
        maxStarts = context.tuned(MAX_STARTS);
    }

    /// Logs the deliveries of a batch, and then sends it. `left` counts the messages that remain at that time.
    void deliver(PendingPop pop, PopBatch batch, LongSupplier left) {
        var change = batch.change();
        var takeBack = handovers.begin(pop.exchange(), change.deliveries());
        var answer = whenStored(pop, () -> {
            if (handovers.keep(change.deliveries())) pop.exchange().answer(batch.result(left.getAsLong()));
            else respondEmpty(pop);
        });
        propose(pop, change, outcome -> {
            if (outcome.isUnknown()) takeBack.run();
            answer.reported(outcome);
        });
    }

    /// Assigns the group's start offsets, and runs `then` once they are committed. A new leader could otherwise
    /// start the group at later offsets.
    void start(PendingPop pop, Runnable then) {
        if (isRejectedForMemory(pop)) return;
        offsets.findStarts(pop.request(), pop.exchange().resumingWith(starts -> {
            if (starts.isPresent()) start(pop, starts.get(), then);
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
    private static boolean isRejectedForMemory(PendingPop pop) {
        return pop.exchange().rejectIfPresent(pop.exchange().admit(WaitReason.POP_COMMIT, 0));
    }

    private void start(PendingPop pop, List<GroupOffset> starts, Runnable then) {
        var fault = machine.fault(
                pop.request().group(), starts.stream().map(GroupOffset::queue).toList());
        if (pop.exchange().rejectIfPresent(fault)) return;
        int from = 0;
        // Only the last record needs a listener: if an earlier one is rejected, so is the last.
        for (; starts.size() - from > maxStarts; from += maxStarts)
            machine.propose(
                    new StateChange.OffsetsCommitted(starts.subList(from, from + maxStarts)), AppendListener.NOBODY);
        var last = new StateChange.OffsetsCommitted(starts.subList(from, starts.size()));
        propose(pop, last, whenStored(pop, then));
    }

    /// Proposes a state change for the pop. If this node is not the leader, rejects the pop.
    private void propose(PendingPop pop, StateChange change, AppendListener listener) {
        pop.exchange().chargeFor(WaitReason.POP_COMMIT);
        if (!machine.propose(change, listener)) rejectAsFollower(pop);
    }

    /// Returns a listener that runs `then` even if only this node has stored the record, because losing a delivery
    /// only repeats it. Losing a start offset can skip messages, so the pop fails while that is possible.
    private AppendListener whenStored(PendingPop pop, Runnable then) {
        var request = pop.request();
        return new Completion(Write.POP, pop.exchange(), then)
                .after(Write.POP_START, () -> offsets.mayStartLater(request), () -> uncommittedStart(request));
    }

    static Response uncommittedStart(Request.Pop pop) {
        return Response.reject(
                ResponseCode.SERVICE_NOT_AVAILABLE,
                "the start offset of group " + pop.group() + " in topic " + pop.topic()
                        + " is not fsynced or replicated yet; try again");
    }

    void rejectAsFollower(PendingPop pop) {
        pop.exchange().answer(parts.leadership().notLeader());
    }

    /// Ends a search at its deadline, because messages popped after the client's timeout would use up an attempt.
    /// Loads continue, for the group's next pop.
    void giveUp(PendingPop pop) {
        if (pop.hasMetCold() && pop.isShortPoll()) {
            context.meter().add(BrokerMetric.REQUESTS_BUSY, 1);
            pop.exchange()
                    .reject(ResponseCode.SYSTEM_BUSY, "the next messages are still being read from disk; try again");
        } else respondEmpty(pop);
    }

    /// Rejects a pop that has no room to wait.
    void rejectAsTooMany(PendingPop pop, Response rejection) {
        context.meter().add(BrokerMetric.PULLS_TOO_MANY, 1);
        pop.exchange().answer(pop.onlyReports() ? new Result.Available(false, true) : rejection);
    }

    /// Responds to a notification request that there are messages.
    void respondAvailable(PendingPop query) {
        whenStarted(query, () -> query.exchange().answer(new Result.Available(true, false)));
    }

    void respondEmpty(PendingPop pop) {
        parts.traffic().missed();
        whenStarted(pop, () -> {
            if (pop.onlyReports()) pop.exchange().answer(new Result.Available(false, false));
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
            rejectAsFollower(pop);
        } else if (!parts.pending().hasRoom(0)) {
            pop.exchange().answer(StateProposals.OVERLOADED);
        } else if (!isRejectedForMemory(pop)) {
            machine.flushOffsets();
            parts.appender().whenSafe(whenStored(pop, answer));
        }
    }
}
