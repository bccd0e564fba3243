// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.append.AppendOutcome;
import io.trijet.shard.append.Appender;
import io.trijet.shard.append.PendingAppends;
import io.trijet.shard.append.Write;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.request.Completion;
import io.trijet.shard.request.Exchange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Proposes state changes for requests, and responds once their outcome is known.
///
/// Owned by the shard's lane.
public final class StateProposals {
    public static final Response OVERLOADED = Response.reject(
            ResponseCode.SYSTEM_BUSY, "[OVERLOAD] too many changes are waiting to be committed; try again");

    private final StateMachine machine;
    private final Appender appender;
    private final PendingAppends waiting;
    private final ShardLeadership leadership;
    private final ChangeEvents events;

    public StateProposals(
            StateMachine machine,
            Appender appender,
            PendingAppends waiting,
            ShardLeadership leadership,
            ChangeEvents events) {
        this.events = events;
        this.machine = machine;
        this.appender = appender;
        this.waiting = waiting;
        this.leadership = leadership;
    }

    /// Proposes a change, and responds with `whenSafe` once it is committed and visible on every live member.
    /// Rejects the request if this node is not the leader, or the change does not fit into one record or into a
    /// replica's memory. If the change is stored locally but not committed, the response says so.
    public void propose(StateChange change, Exchange exchange, Response whenSafe) {
        propose(List.of(change), exchange, whenSafe);
    }

    /// Proposes several changes in order, as separate records, and responds when the last one's outcome is known.
    /// If any change is rejected, none is proposed.
    public void propose(List<StateChange> changes, Exchange exchange, Response whenSafe) {
        if (admit(changes, exchange)) proposeIgnoringBudget(changes, exchange, whenSafe);
    }

    /// Returns whether every replica has memory for the changes, and rejects the request if not.
    public boolean admit(List<StateChange> changes, Exchange exchange) {
        var admission = machine.admission();
        if (!appender.isOpen() || admission.admits(changes)) return true;
        exchange.reject(ResponseCode.SYSTEM_BUSY, admission.reject());
        return false;
    }

    /// Like `propose`, but without the memory check, so that deletions and resets still work when state memory is
    /// exhausted. Returns true if any change was proposed.
    public boolean proposeIgnoringBudget(List<StateChange> changes, Exchange exchange, Response whenSafe) {
        return commit(changes, changes, exchange, () -> exchange.answer(whenSafe));
    }

    /// Proposes the changes, and runs `whenSafe` once they are committed; otherwise responds with an error. If any
    /// change is rejected, none is proposed. `shown` lists those to report in the cluster's event history.
    ///
    /// With no changes, this only waits until earlier metadata changes are committed and this node has verified
    /// that it is still the leader. Returns true if any change was proposed.
    public boolean commit(List<StateChange> changes, List<StateChange> shown, Exchange exchange, Runnable whenSafe) {
        var completion = new Completion(Write.CHANGE, exchange, whenSafe);
        if (changes.isEmpty()) {
            confirmCatalog(exchange, appender.untilServed(completion));
            return false;
        }
        if (!waiting.hasRoom(0)) {
            exchange.answer(OVERLOADED);
            return false;
        }
        var fault =
                changes.stream().map(machine::fault).flatMap(Optional::stream).findFirst();
        if (exchange.rejectIfPresent(fault)) return false;
        for (var before : changes.subList(0, changes.size() - 1)) machine.propose(before, AppendListener.NOBODY);
        boolean proposed = machine.propose(changes.getLast(), appender.untilServed(outcome -> {
            if (!outcome.isUnknown()) exchange.guard(() -> events.recordChanges(shown, exchange.request()));
            completion.reported(outcome);
        }));
        if (!proposed) exchange.answer(leadership.notLeader());
        return proposed;
    }

    /// Runs `respond` once it is safe to return the metadata just read: it is committed, and this node has verified
    /// that it is still the leader. In replication modes without elections, `respond` also runs if the metadata
    /// could be stored on this node only.
    public void confirmRead(Exchange exchange, Runnable respond) {
        confirmCatalog(exchange, new Completion(Write.CATALOG_READ, exchange, respond));
    }

    private void confirmCatalog(Exchange exchange, AppendListener listener) {
        if (!appender.isOpen()) {
            exchange.answer(leadership.notLeader());
        } else if (!waiting.hasRoom(0)) {
            exchange.answer(OVERLOADED);
        } else {
            var both = afterTwoOutcomes(listener);
            if (machine.safeState().catalog().hasVersionsOf(machine.state().catalog()))
                both.reported(AppendOutcome.SAFE);
            else appender.whenSafe(both);
            leadership.whenCertain(() -> both.reported(AppendOutcome.SAFE), () -> both.reported(AppendOutcome.UNKNOWN));
        }
    }

    /// Returns a listener that waits for two outcomes and passes one on to `listener`: `SAFE` if both succeeded,
    /// otherwise the last failure.
    private static AppendListener afterTwoOutcomes(AppendListener listener) {
        var outcomes = new ArrayList<AppendOutcome>(2);
        return outcome -> {
            outcomes.add(outcome);
            if (outcomes.size() == 2) listener.reported(outcome == AppendOutcome.SAFE ? outcomes.getFirst() : outcome);
        };
    }
}
