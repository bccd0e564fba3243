// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.election;

import io.trijet.environment.NodeId;
import io.trijet.replication.Membership;
import io.trijet.replication.Sites;
import io.trijet.replication.detector.FailureDetector;
import io.trijet.replication.detector.LeaderCounts;
import io.trijet.replication.leader.LeaderRole;
import java.util.Optional;

/// Chooses the member to which a leader transfers leadership because its node leads too many shards, is outside the
/// preferred leader zones, or is yielding all leadership (`raft`). Called with every heartbeat. Owned by the shard's
/// lane.
public final class LeaderBalancer {
    /// The minimum time between a leadership change, or an attempted one, and the next balancing transfer.
    private static final long PAUSE_NANOS = 500_000_000L;

    private final Membership membership;
    private final VoterAdmission admission;
    private final LeaderCounts leaderCounts;
    private final FailureDetector detector;
    private final Sites sites;

    /// A proposed leadership transfer, with its target and a human-readable reason.
    public record Transfer(NodeId to, String why) {}

    public LeaderBalancer(
            Membership membership,
            FailureDetector detector,
            VoterAdmission admission,
            LeaderCounts leaderCounts,
            Sites sites) {
        this.sites = sites;
        this.membership = membership;
        this.detector = detector;
        this.admission = admission;
        this.leaderCounts = leaderCounts;
    }

    /// Returns the leadership transfer that should start now, if any.
    ///
    /// - `isStable`: false if leadership has recently been unstable; only a node that must give up all leadership
    ///   then transfers it.
    /// - `changedNanos`: the time of the last leadership change or attempt; `Long.MIN_VALUE` if there was none.
    public Optional<Transfer> due(LeaderRole leading, boolean isStable, long changedNanos, long nowNanos) {
        if (changedNanos != Long.MIN_VALUE && nowNanos - changedNanos < PAUSE_NANOS) return Optional.empty();
        var self = membership.self();
        if (detector.yields(self))
            return chooseTarget(leading, Integer.MAX_VALUE, true)
                    .or(() -> chooseTarget(leading, Integer.MAX_VALUE, false))
                    .map(to -> new Transfer(to, self + " is yielding all leadership: " + detector.whyYields(self)));
        if (!isStable) return Optional.empty();
        boolean isInLeaderZone = sites.isInLeaderZone(self);
        var nearer = isInLeaderZone ? Optional.<NodeId>empty() : chooseTarget(leading, Integer.MAX_VALUE, true);
        if (nearer.isPresent()) return Optional.of(new Transfer(nearer.get(), self + " is not in leader-zones"));
        // After the transfer, the target must still lead fewer shards than this node does now.
        if (leaderCounts.shouldTransfer())
            return chooseTarget(leading, leaderCounts.of(self) - 1, isInLeaderZone)
                    .map(to -> new Transfer(to, self + " led too many broker names"));
        return Optional.empty();
    }

    /// Returns the in-sync voter that leads the fewest shards, provided that it leads fewer than `bound`.
    private Optional<NodeId> chooseTarget(LeaderRole leading, int bound, boolean needsLeaderZone) {
        int fewest = bound;
        Optional<NodeId> best = Optional.empty();
        for (var member : membership.others()) {
            if (needsLeaderZone && !sites.isInLeaderZone(member)) continue;
            var replicator = leading.replicator(member);
            boolean couldLead = admission.isVoter(member) && replicator.confirms() && replicator.isInSync();
            if (!couldLead || detector.yields(member) || leaderCounts.of(member) >= fewest) continue;
            fewest = leaderCounts.of(member);
            best = Optional.of(member);
        }
        return best;
    }
}
