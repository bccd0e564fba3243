// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.election;

import io.trijet.environment.NodeId;
import io.trijet.replication.MemberHealth;
import io.trijet.replication.Membership;
import io.trijet.replication.Sites;
import io.trijet.replication.detector.FailureDetector;
import io.trijet.replication.detector.LeaderCounts;
import io.trijet.replication.leader.LeaderRole;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Predicate;

/// Chooses the member to which a leader transfers leadership because its node leads too many shards, has a broken link,
/// is outside the preferred leader zones, or is yielding all leadership (`raft`). Called with every heartbeat. Owned by
/// the shard's lane.
public final class LeaderBalancer {
    /// The minimum time between a leadership change, or an attempted one, and the next balancing transfer.
    private static final long PAUSE_NANOS = 500_000_000L;

    /// How long the numbers of weak links must be unchanged before they are compared. Nodes notice a change of the
    /// network one after the other, and leadership would follow each of them.
    private static final long SETTLE_NANOS = 1_500_000_000L;

    private final Membership membership;
    private final VoterAdmission admission;
    private final LeaderCounts leaderCounts;
    private final FailureDetector detector;
    private final Sites sites;
    private int weakLinkTotal;
    private long settledNanos = Long.MIN_VALUE;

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
        observeLinks(nowNanos);
        if (changedNanos != Long.MIN_VALUE && nowNanos - changedNanos < PAUSE_NANOS) return Optional.empty();
        var self = membership.self();
        if (detector.yields(self))
            return chooseTarget(leading, _ -> true)
                    .map(to -> new Transfer(to, self + " is yielding all leadership: " + detector.whyYields(self)));
        if (!isStable || nowNanos < settledNanos) return Optional.empty();
        int weakLinks = sites.weakLinksOf(self);
        var better = sites.hasBrokenLink()
                ? chooseTarget(leading, member -> isAlive(member) && sites.weakLinksOf(member) < weakLinks)
                : Optional.<NodeId>empty();
        if (better.isPresent()) return Optional.of(new Transfer(better.get(), self + " has a broken link"));
        return balance(leading, member -> isAlive(member) && sites.weakLinksOf(member) <= weakLinks);
    }

    private void observeLinks(long nowNanos) {
        int total = sites.weakLinksOf(membership.self());
        for (var member : membership.others()) total += sites.weakLinksOf(member);
        if (total != weakLinkTotal) settledNanos = nowNanos + SETTLE_NANOS;
        weakLinkTotal = total;
    }

    /// A suspected member may be in sync, but would soon lose the leadership again.
    private boolean isAlive(NodeId member) {
        return detector.health(member).state() == MemberHealth.State.ALIVE;
    }

    /// Proposes a transfer to the leader zones, or to a node that leads fewer shards.
    private Optional<Transfer> balance(LeaderRole leading, Predicate<NodeId> isWellConnected) {
        var self = membership.self();
        var isNear = isWellConnected.and(sites::isInLeaderZone);
        boolean isInLeaderZone = sites.isInLeaderZone(self);
        var nearer = isInLeaderZone ? Optional.<NodeId>empty() : chooseTarget(leading, isNear);
        if (nearer.isPresent()) return Optional.of(new Transfer(nearer.get(), self + " is not in leader-zones"));
        if (!leaderCounts.shouldTransfer()) return Optional.empty();
        // After the transfer, the target must still lead fewer shards than this node does now.
        Predicate<NodeId> leadsFewer = member -> leaderCounts.of(member) < leaderCounts.of(self) - 1;
        return chooseTarget(leading, leadsFewer.and(isInLeaderZone ? isNear : isWellConnected))
                .map(to -> new Transfer(to, self + " led too many broker names"));
    }

    /// Returns the best eligible in-sync voter: first by its links, then by its zone, then by how few shards it
    /// leads.
    private Optional<NodeId> chooseTarget(LeaderRole leading, Predicate<NodeId> isEligible) {
        return membership.others().stream()
                .filter(member -> isEligible.test(member) && couldLead(leading, member))
                .min(Comparator.comparingInt(sites::weakLinksOf)
                        .thenComparing(member -> !sites.isInLeaderZone(member))
                        .thenComparingInt(leaderCounts::of));
    }

    private boolean couldLead(LeaderRole leading, NodeId member) {
        var replicator = leading.replicator(member);
        return admission.isVoter(member) && replicator.confirms() && replicator.isInSync() && !detector.yields(member);
    }
}
