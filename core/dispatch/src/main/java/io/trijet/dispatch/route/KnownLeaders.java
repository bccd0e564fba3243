// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.route;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.leader.ShardLeaders;
import io.trijet.environment.Clock;
import io.trijet.environment.NodeId;
import io.trijet.replication.LeaderClaim;
import io.trijet.replication.MemberHealth;
import io.trijet.replication.detector.FailureDetector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/// The leader of each shard for clients' routes: the one that this node is in contact with, or else one that another
/// member reports. This node may be partitioned from a leader that all other nodes and the clients can reach.
///
/// Other members' reports count only some time after this node lost the leader: if it failed, they have noticed by then
/// and no longer report it.
public final class KnownLeaders {
    private static final int BEATS_TO_NOTICE = 5;

    /// The time without a leader that the switch to a relay does not explain.
    private static final long MIN_LOST_NANOS = 2_500_000_000L;

    private final NodeConfig config;
    private final NodeId self;
    private final ShardLeaders leads;
    private final FailureDetector detector;
    private final Clock clock;
    private final long noticeNanos;
    private final Map<Integer, Long> steppedDownNanos = new ConcurrentHashMap<>();
    private final long lostNanos;

    public KnownLeaders(NodeConfig config, ShardLeaders leads, FailureDetector detector, Clock clock) {
        this.config = config;
        this.self = config.self();
        this.leads = leads;
        this.detector = detector;
        this.clock = clock;
        noticeNanos = config.settings().detector().heartbeat().toNanos() * BEATS_TO_NOTICE;
        var consensus = config.settings().replication().elections().consensus();
        // A failover with one split vote takes up to two election timeouts.
        lostNanos = Math.max(MIN_LOST_NANOS, 2 * consensus.maxElectionNanos());
    }

    /// Returns the leader of the shard with this number, if one is known.
    public Optional<NodeId> of(int shard) {
        var own = leads.of(shard);
        if (own.leader().isPresent()) return own.leader().filter(this::isReachable);
        boolean counts = clock.nanos() - own.sinceNanos() >= noticeNanos;
        return counts ? reported(shard, own) : Optional.empty();
    }

    /// Returns how long a route request should wait for a leader election, as a deadline, or empty if this node
    /// knows the leader. The deadline is `holdNanos` after contact with the old leader was lost, or earlier if
    /// another member reports a leader.
    public OptionalLong settledNanos(int shard, long holdNanos) {
        var own = leads.of(shard);
        if (own.leader().isPresent()) return OptionalLong.empty();
        boolean isReported = reported(shard, own).isPresent();
        return OptionalLong.of(own.sinceNanos() + (isReported ? Math.min(noticeNanos, holdNanos) : holdNanos));
    }

    /// Returns whether this node has had no contact with a leader of the shard for longer than a failover takes.
    /// The shard may still have one beyond a partition. Always false in modes without elections.
    public boolean isLost(int shard) {
        var own = leads.of(shard);
        long now = clock.nanos();
        long sinceNanos = own.leader().isEmpty() ? own.sinceNanos() : steppedDownNanos.getOrDefault(shard, now);
        return config.electsLeaders()
                && now - sinceNanos >= lostNanos
                && !config.added().isComing(shard);
    }

    /// Notes the shards whose supposed leader reports that it no longer leads. A node that is not a voter has no
    /// election timeout, so it keeps following a leader that has lost its quorum. Call on the lane `node`.
    public void checkLeaders() {
        for (int shard = 0; shard < config.shards().size(); shard++) {
            var own = leads.of(shard);
            var said = own.leader().map(detector::claims).orElse(List.of());
            boolean hasSteppedDown = shard < said.size()
                    && said.get(shard).term() >= own.term()
                    && said.get(shard).leader().isEmpty();
            if (hasSteppedDown) steppedDownNanos.putIfAbsent(shard, clock.nanos());
            else steppedDownNanos.remove(shard);
        }
    }

    /// Returns whether the shard's leader is lost here, while another member reaches it and every leader that this
    /// node reaches. That member reaches strictly more leaders, so some node always has no better one.
    public boolean hasBetterNode(int shard) {
        return isLost(shard)
                && detector.all().keySet().stream()
                        .anyMatch(member ->
                                !detector.yields(member) && isBetter(detector.claims(member), claims(), shard));
    }

    /// Returns whether `other` claims a current leader for the shard `lost`, and for each shard that has one in
    /// `own`.
    static boolean isBetter(List<LeaderClaim> other, List<LeaderClaim> own, int lost) {
        return IntStream.range(0, own.size())
                .filter(shard -> shard == lost || own.get(shard).leader().isPresent())
                .allMatch(shard -> shard < other.size()
                        && other.get(shard).leader().isPresent()
                        && other.get(shard).term() >= own.get(shard).term());
    }

    /// Returns the leaders that this node reports to other members: only those it is in contact with itself, and
    /// that have not stepped down.
    public List<LeaderClaim> claims() {
        var claims = new ArrayList<LeaderClaim>();
        for (int shard = 0; shard < config.shards().size(); shard++) {
            var lead = leads.of(shard);
            boolean stillLeads = !steppedDownNanos.containsKey(shard) || lead.isHere();
            claims.add(new LeaderClaim(lead.term(), lead.leader().filter(node -> stillLeads && isReachable(node))));
        }
        return claims;
    }

    public boolean isReachable(NodeId node) {
        return node.equals(self) || detector.health(node).state() != MemberHealth.State.DOWN;
    }

    /// Returns whether the node is known to have opened the shard. This can be false only for a shard that was
    /// added to an existing cluster. A node that does not know the new shard would misroute its requests to the
    /// first shard.
    public boolean hasOpened(NodeId node, int shard) {
        return node.equals(self)
                || config.added().of(shard).isEmpty()
                || shard < detector.claims(node).size();
    }

    /// Returns the leader that other members report. Ignores a report that names this node, which knows its own
    /// role best.
    private Optional<NodeId> reported(int shard, ShardLeaders.Lead own) {
        return reported(own.term(), claims(shard)).filter(leader -> !leader.equals(self));
    }

    private List<LeaderClaim> claims(int shard) {
        var claims = new ArrayList<LeaderClaim>();
        for (var member : detector.all().sequencedKeySet()) {
            var said = detector.claims(member);
            if (shard < said.size()) claims.add(said.get(shard));
        }
        return claims;
    }

    /// Returns the claimed leader with the highest term, or empty if no claim reaches `ownTerm`.
    static Optional<NodeId> reported(long ownTerm, List<LeaderClaim> claims) {
        long term = ownTerm;
        Optional<NodeId> leader = Optional.empty();
        for (var claim : claims) {
            if (claim.leader().isEmpty() || claim.term() < term) continue;
            term = claim.term();
            leader = claim.leader();
        }
        return leader;
    }
}
