// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.election;

import io.trijet.environment.NodeId;
import io.trijet.replication.TransferOutcome;
import io.trijet.replication.log.ReplicatedLog;
import java.util.Optional;
import java.util.function.Consumer;

/// The leadership transfer in progress, and the callers that wait for its outcome. Owned by the shard's lane.
///
/// The consensus core performs the transfer; this class tracks it until the new leader is known.
public final class PendingTransfers {
    private final ReplicatedLog local;
    private final long patienceNanos;
    private Optional<Wanted> wanted = Optional.empty();
    private boolean isFenced;
    private long lastNanos = Long.MIN_VALUE;

    private record Wanted(NodeId to, String why, long deadlineNanos, Consumer<TransferOutcome> outcome) {
        Wanted alsoReporting(Consumer<TransferOutcome> another) {
            return new Wanted(to, why, deadlineNanos, outcome.andThen(another));
        }
    }

    /// Creates a tracker that waits up to `patienceNanos` for the new leader to become known.
    public PendingTransfers(ReplicatedLog local, long patienceNanos) {
        this.local = local;
        this.patienceNanos = patienceNanos;
    }

    public boolean isUnderWay() {
        return wanted.isPresent();
    }

    /// Returns the target of the transfer in progress, if any.
    public Optional<NodeId> to() {
        return wanted.map(Wanted::to);
    }

    /// Adds a caller that also receives the outcome of the transfer in progress.
    public void join(Consumer<TransferOutcome> outcome) {
        wanted = wanted.map(one -> one.alsoReporting(outcome));
    }

    /// Called when this member becomes the leader. Restarts the pause between automatic transfers, since a caller
    /// may just have requested this leader, and fails any pending transfer to another member.
    public void leads(long nowNanos) {
        lastNanos = nowNanos;
        finish(new TransferOutcome.Rejected(
                "the transfer target did not win the election, and this member was re-elected"));
    }

    /// Returns the time at which the last transfer started or this member became the leader; `Long.MIN_VALUE` if
    /// neither has happened.
    public long lastNanos() {
        return lastNanos;
    }

    /// Starts tracking a transfer. Call before notifying the consensus core, which may immediately ask the target
    /// to take over. `why` is a human-readable reason.
    public void begin(NodeId to, String why, long nowNanos, Consumer<TransferOutcome> outcome) {
        assert wanted.isEmpty() : "a transfer to " + to + " starts during one to " + to();
        local.listener().handsOver();
        lastNanos = nowNanos;
        wanted = Optional.of(new Wanted(to, why, nowNanos + patienceNanos, outcome));
    }

    public void fenced() {
        isFenced = true;
        local.listener().fenced(true);
    }

    /// Called when a transfer was rejected or has failed. Resumes appends and reports the reason.
    public void unfenced(String why) {
        lift();
        finish(new TransferOutcome.Rejected(why));
    }

    /// Called when this member is no longer the leader. Completes the pending transfer if the new `leader` is
    /// known.
    public void stoodDown(Optional<NodeId> leader, long term) {
        lift();
        if (leader.isEmpty() || wanted.isEmpty()) return;
        var to = wanted.get().to();
        if (leader.get().equals(to)) {
            local.handedOver(term, to, wanted.get().why());
            finish(new TransferOutcome.Transferred(to, term));
        } else {
            finish(new TransferOutcome.Rejected(leader.get() + " was elected instead"));
        }
    }

    public void tick(long nowNanos, boolean isLeader) {
        if (wanted.isEmpty() || isLeader || nowNanos < wanted.get().deadlineNanos()) return;
        finish(new TransferOutcome.Rejected("this member stepped down, and no new leader is known yet"));
    }

    private void lift() {
        if (!isFenced) return;
        isFenced = false;
        local.listener().fenced(false);
    }

    private void finish(TransferOutcome outcome) {
        if (wanted.isEmpty()) return;
        var reported = wanted.get().outcome();
        wanted = Optional.empty();
        reported.accept(outcome);
    }
}
