// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.election;

import io.trijet.environment.NodeId;
import io.trijet.replication.TransferOutcome;
import io.trijet.replication.log.ReplicatedLog;
import java.util.Optional;
import java.util.function.Consumer;

/// The transfer of leadership that is under way, and the callers that wait for its outcome. Owned by the
/// shard's lane.
///
/// The core of consensus carries it out; here it is remembered until it is known who leads.
public final class PendingTransfers {
    private final ReplicatedLog local;
    private final long patienceNanos;
    private Optional<Wanted> wanted = Optional.empty();
    private boolean isFenced;
    private long lastNanos = Long.MIN_VALUE;

    private record Wanted(NodeId to, String why, long deadlineNanos, Consumer<TransferOutcome> outcome) {
        Wanted alsoTelling(Consumer<TransferOutcome> another) {
            return new Wanted(to, why, deadlineNanos, outcome.andThen(another));
        }
    }

    /// `patienceNanos`: how long it may take until the new leader is known.
    public PendingTransfers(ReplicatedLog local, long patienceNanos) {
        this.local = local;
        this.patienceNanos = patienceNanos;
    }

    public boolean isUnderWay() {
        return wanted.isPresent();
    }

    /// To whom one is under way.
    public Optional<NodeId> to() {
        return wanted.map(Wanted::to);
    }

    /// Somebody else wants what is under way: both hear how it ends.
    public void join(Consumer<TransferOutcome> outcome) {
        wanted = wanted.map(one -> one.alsoTelling(outcome));
    }

    /// This member begins to lead: somebody may have wanted that just now. If it had handed over, that failed.
    public void leads(long nowNanos) {
        lastNanos = nowNanos;
        finish(new TransferOutcome.Refused("the member that was to lead did not win, and this one was elected again"));
    }

    /// When the last one began, or this member began to lead; `Long.MIN_VALUE` if neither happened.
    public long lastNanos() {
        return lastNanos;
    }

    /// Before the core hears of it: that may tell the next leader at once to take over. `why`, for people: a phrase.
    public void begin(NodeId to, String why, long nowNanos, Consumer<TransferOutcome> outcome) {
        local.listener().handsOver();
        lastNanos = nowNanos;
        wanted = Optional.of(new Wanted(to, why, nowNanos + patienceNanos, outcome));
    }

    public void fenced() {
        isFenced = true;
        local.listener().fenced(true);
    }

    /// This member goes on leading.
    public void unfenced(String why) {
        lift();
        finish(new TransferOutcome.Refused(why));
    }

    /// This member leads no more; `leader` is known or not.
    public void stoodDown(Optional<NodeId> leader, long term) {
        lift();
        if (leader.isEmpty() || wanted.isEmpty()) return;
        var to = wanted.get().to();
        if (leader.get().equals(to)) {
            local.handedOver(term, to, wanted.get().why());
            finish(new TransferOutcome.Transferred(to, term));
        } else {
            finish(new TransferOutcome.Refused(leader.get() + " was elected instead"));
        }
    }

    public void tick(long nowNanos, boolean isLeader) {
        if (wanted.isEmpty() || isLeader || nowNanos < wanted.get().deadlineNanos()) return;
        finish(new TransferOutcome.Refused("this member stepped down, and nobody is known to lead yet"));
    }

    private void lift() {
        if (!isFenced) return;
        isFenced = false;
        local.listener().fenced(false);
    }

    private void finish(TransferOutcome outcome) {
        if (wanted.isEmpty()) return;
        var told = wanted.get().outcome();
        wanted = Optional.empty();
        told.accept(outcome);
    }
}
