// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.mode;

import io.trijet.consensus.Event;
import io.trijet.environment.NodeId;
import io.trijet.replication.Membership;
import io.trijet.replication.TransferOutcome;
import io.trijet.replication.election.LeaderBalancer;
import io.trijet.replication.election.PendingTransfers;
import io.trijet.replication.election.PreferredLeaderPolicy;
import io.trijet.replication.election.VoterAdmission;
import io.trijet.replication.leader.LeaderRole;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides when and to which member a leader transfers leadership, and starts the transfer (`raft`).
///
/// Owned by the shard's lane. One transfer is in progress at a time; the consensus core performs it.
final class LeadershipHandover {
    private static final Logger logger = LoggerFactory.getLogger(LeadershipHandover.class);

    /// The interval between transfer attempts by a leader that is no longer a voter.
    private static final long LEAVE_PAUSE_NANOS = 1_000_000_000L;

    /// The policies that can trigger an automatic leadership transfer, most urgent first. `successor` chooses the
    /// next leader if this member is no longer a voter.
    record Policies(
            Function<LeaderRole, Optional<NodeId>> successor,
            PreferredLeaderPolicy preferred,
            LeaderBalancer balancer) {}

    private final ReplicatedMember member;
    private final Membership membership;
    private final RaftDriver raft;
    private final PendingTransfers transfers;
    private final VoterAdmission admission;
    private final Policies policies;
    private boolean isLeaving;

    LeadershipHandover(
            ReplicatedMember member,
            RaftDriver raft,
            PendingTransfers transfers,
            VoterAdmission admission,
            Policies policies) {
        this.member = member;
        this.raft = raft;
        this.transfers = transfers;
        this.admission = admission;
        this.policies = policies;
        membership = member.membership;
    }

    /// Returns true unless leadership is being transferred, or the process is about to stop.
    boolean isStaying() {
        return !transfers.isInProgress() && !isLeaving;
    }

    /// Starts a transfer if one is due.
    void transferIfDue(LeaderRole leading, long nowNanos) {
        if (!isStaying()) return;
        long lastNanos = transfers.lastNanos();
        var successor = policies.successor.apply(leading);
        if (successor.isPresent()) {
            boolean isPaused = lastNanos != Long.MIN_VALUE && nowNanos - lastNanos < LEAVE_PAUSE_NANOS;
            if (!isPaused) handOver(successor.get(), membership.self() + " is no longer a voter");
            return;
        }
        boolean isStable = raft.isStable();
        var preferred = policies.preferred;
        if (isStable && preferred.isDue(leading, member.local.log().end(), lastNanos, nowNanos))
            handOver(preferred.preferred(), preferred.preferred() + " is the preferred leader");
        else
            policies.balancer
                    .due(leading, isStable, lastNanos, nowNanos)
                    .ifPresent(transfer -> handOver(transfer.to(), transfer.why()));
    }

    private void handOver(NodeId to, String why) {
        transfer(
                to,
                why,
                outcome -> logger.info("broker={} to={} why=\"{}\" outcome={}", member.shard, to, why, outcome));
    }

    /// Transfers leadership to `to`, and reports the outcome once. `why` is a human-readable reason.
    void transfer(NodeId to, String why, Consumer<TransferOutcome> outcome) {
        if (transfers.to().filter(to::equals).isPresent()) {
            transfers.join(outcome);
            return;
        }
        if (!transfers.isInProgress() && raft.leader().filter(to::equals).isPresent()) {
            outcome.accept(new TransferOutcome.Transferred(to, raft.term()));
            return;
        }
        var rejection = rejection(to);
        if (rejection.isPresent()) {
            outcome.accept(rejection.get());
            return;
        }
        transfers.begin(to, why, member.clock.nanos(), outcome);
        if (member.role() instanceof LeaderRole leading) leading.stopTrailing();
        try {
            raft.decide(new Event.Transfer(raft.number(to)));
        } catch (IOException e) {
            member.fail(e);
        }
    }

    private Optional<TransferOutcome.Rejected> rejection(NodeId to) {
        if (member.isEnded() || member.isDraining()) return rejected(membership.self() + " is shutting down");
        if (membership.numberOf(to) < 0)
            return rejected(to + " is not a member; the members are " + membership.members());
        if (member.detector.yields(to))
            return rejected(to + " is yielding all leadership: " + member.detector.whyYields(to));
        if (!raft.isLeader())
            return rejected(membership.self() + " is not the leader"
                    + raft.leader().map(leader -> "; " + leader + " is").orElse(" and knows of none"));
        return transfers
                .to()
                .flatMap(other ->
                        rejected("a leadership transfer to " + other + " is in progress: retry when it has finished"));
    }

    private static Optional<TransferOutcome.Rejected> rejected(String why) {
        return Optional.of(new TransferOutcome.Rejected(why));
    }

    /// Transfers leadership before a shutdown. Runs `then` once the transfer has finished, or is impossible.
    void leave(Runnable then) {
        if (isLeaving) throw new IllegalStateException("drained twice");
        isLeaving = true;
        var target = member.role() instanceof LeaderRole leading ? chooseTarget(leading) : Optional.<NodeId>empty();
        if (target.isEmpty()) then.run();
        else transfer(target.get(), membership.self() + " is yielding all leadership", _ -> then.run());
    }

    /// Returns the in-sync voter with the longest log, excluding members that yield leadership.
    private Optional<NodeId> chooseTarget(LeaderRole leading) {
        Optional<NodeId> best = Optional.empty();
        for (var other : membership.others()) {
            var replicator = leading.replicator(other);
            boolean isBetter = best.isEmpty()
                    || replicator.onDisk() > leading.replicator(best.get()).onDisk();
            boolean couldLead = admission.isVoter(other) && replicator.isInSync() && !member.detector.yields(other);
            if (couldLead && isBetter) best = Optional.of(other);
        }
        return best;
    }
}
