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
    private final long timeoutNanos;
    private Optional<Pending> pending = Optional.empty();
    private boolean isFenced;
    private long lastNanos = Long.MIN_VALUE;

    private record Pending(NodeId to, String why, long deadlineNanos, Consumer<TransferOutcome> outcome) {
        Pending alsoReporting(Consumer<TransferOutcome> another) {
            return new Pending(to, why, deadlineNanos, outcome.andThen(another));
        }
    }

    /// Creates a tracker that waits up to `timeoutNanos` for the new leader to become known.
    public PendingTransfers(ReplicatedLog local, long timeoutNanos) {
        this.local = local;
        this.timeoutNanos = timeoutNanos;
    }

    public boolean isInProgress() {
        return pending.isPresent();
    }

    /// Returns the target of the transfer in progress, if any.
    public Optional<NodeId> to() {
        return pending.map(Pending::to);
    }

    /// Adds a caller that also receives the outcome of the transfer in progress.
    public void join(Consumer<TransferOutcome> outcome) {
        pending = pending.map(one -> one.alsoReporting(outcome));
    }

    /// Called when this member becomes the leader. Fails any pending transfer to another member. Also postpones
    /// automatic transfers, so that they do not immediately undo a requested one.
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
        assert pending.isEmpty() : "a transfer to " + to + " starts during one to " + to();
        local.listener().beforeTransfer();
        lastNanos = nowNanos;
        pending = Optional.of(new Pending(to, why, nowNanos + timeoutNanos, outcome));
    }

    public void fenced() {
        isFenced = true;
        local.listener().fenced(true);
    }

    /// Called when a transfer was rejected or has failed. Resumes appends and reports the reason.
    public void unfenced(String why) {
        resumeAppends();
        finish(new TransferOutcome.Rejected(why));
    }

    /// Called when this member is no longer the leader. Completes the pending transfer if the new `leader` is
    /// known.
    public void steppedDown(Optional<NodeId> leader, long term) {
        resumeAppends();
        if (leader.isEmpty() || pending.isEmpty()) return;
        var to = pending.get().to();
        if (leader.get().equals(to)) {
            local.handedOver(term, to, pending.get().why());
            finish(new TransferOutcome.Transferred(to, term));
        } else {
            finish(new TransferOutcome.Rejected(leader.get() + " was elected instead"));
        }
    }

    public void tick(long nowNanos, boolean isLeader) {
        if (pending.isEmpty() || isLeader || nowNanos < pending.get().deadlineNanos()) return;
        finish(new TransferOutcome.Rejected("this member stepped down, and no new leader is known yet"));
    }

    private void resumeAppends() {
        if (!isFenced) return;
        isFenced = false;
        local.listener().fenced(false);
    }

    private void finish(TransferOutcome outcome) {
        if (pending.isEmpty()) return;
        var reported = pending.get().outcome();
        pending = Optional.empty();
        reported.accept(outcome);
    }
}
