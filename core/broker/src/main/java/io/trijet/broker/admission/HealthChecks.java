// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admission;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.leader.ShardLeaders;
import io.trijet.dispatch.route.ClientDeparture;
import io.trijet.dispatch.route.ClientMoves;
import io.trijet.dispatch.route.KnownLeaders;
import io.trijet.replication.ReplicationView;
import io.trijet.replication.detector.FailureDetector;
import io.trijet.replication.site.NodeSite;
import io.trijet.shard.view.NodeView;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// A node's answers to the health checks of load balancers. Thread-safe; it uses no lane, because it must answer even
/// if one hangs. The caller adds what only the process knows: a blocked event loop, or a port that is not open.
///
/// Under `ack-zones = 2`, a node without a second zone cannot know whether that zone is down, or has continued alone
/// after a forced recovery. So it asks to be avoided but keeps accepting clients: a side that can commit wins, and if
/// there is none, consumers still read and producers receive the reason. See decision 89.
public final class HealthChecks {
    /// What a load balancer should do with the node.
    public enum Status {
        UP(200),

        /// Keep the open connections, but send new ones here only if no node is up (HAProxy's
        /// `disable-on-404`).
        AVOIDED(404),

        DOWN(503);

        private final int httpCode;

        Status(int httpCode) {
            this.httpCode = httpCode;
        }

        public int httpCode() {
            return httpCode;
        }
    }

    /// The result of a check. `reason` is empty if the status is `UP`.
    public record Verdict(Status status, String reason) {
        public static final Verdict UP = new Verdict(Status.UP, "");

        public static Verdict down(String reason) {
            return new Verdict(Status.DOWN, reason);
        }

        static Verdict avoided(String reason) {
            return new Verdict(Status.AVOIDED, reason);
        }

        public boolean isUp() {
            return status == Status.UP;
        }
    }

    private static final String ONE_ZONE = "ack-zones = 2, but this node reaches no replica in another zone";

    private final NodeConfig config;
    private final Supplier<NodeView> view;
    private final ShardLeaders leads;
    private final KnownLeaders leaders;
    private final ClientMoves moves;
    private final ClientDeparture departure;
    private final FailureDetector detector;
    private final NodeSite site;
    private final FirstReadiness firstReadiness;
    /// The shards in which this node has been ready without a replica. One that it gains later is not awaited.
    private final Set<String> exemptShards = ConcurrentHashMap.newKeySet();

    public HealthChecks(
            NodeConfig config,
            Supplier<NodeView> view,
            ShardLeaders leads,
            KnownLeaders leaders,
            ClientMoves moves,
            ClientDeparture departure,
            FailureDetector detector,
            NodeSite site,
            FirstReadiness firstReadiness) {
        this.config = config;
        this.view = view;
        this.leads = leads;
        this.leaders = leaders;
        this.moves = moves;
        this.departure = departure;
        this.detector = detector;
        this.site = site;
        this.firstReadiness = firstReadiness;
    }

    /// Answers the probe that a Kubernetes Service and disruption budget follow: whether the node accepts clients
    /// and has caught up. A Service has no fallback, so nothing that may affect all nodes at once counts, such as a
    /// leaderless shard, a missing zone or a new replica.
    public Verdict service() {
        var verdict = readiness();
        if (verdict.isUp())
            for (var name : config.shards())
                if (!config.nodes().hasReplica(config.shardNumber(name), config.self())) exemptShards.add(name);
        return verdict;
    }

    private Verdict readiness() {
        var verdict = serving(false);
        if (!verdict.isUp()) return verdict;
        var shards = view.get().shards().stream()
                .filter(shard -> !exemptShards.contains(shard.name()))
                .map(NodeView.ShardView::replication);
        return CatchUpRule.awaitedShard(shards.toList())
                .map(name -> Verdict.down(name + " has not been in sync on this node since it started:"
                        + " wait, and do not stop another node meanwhile"))
                .or(() -> readinessDelay().map(Verdict::down))
                .orElse(Verdict.UP);
    }

    /// Returns why the node's first readiness is delayed, if it is. Call it only if the node is otherwise ready.
    public Optional<String> readinessDelay() {
        return firstReadiness.delay();
    }

    /// Returns whether some shard would have a leader without this node, and without an operator.
    public boolean canOthersTakeOver() {
        return view.get().shards().stream().anyMatch(shard -> canOthersLead(shard.replication()));
    }

    private boolean canOthersLead(ReplicationView shard) {
        var running = detector.all().keySet().stream()
                .filter(member -> !member.equals(config.self()) && leaders.isReachable(member))
                .toList();
        if (!config.electsLeaders())
            return shard.leader().filter(running::contains).isPresent();
        var voters = shard.voters().now();
        return running.stream().filter(voters::contains).count() > voters.size() / 2;
    }

    /// Answers `/health/clients?avoided=ok`: whether the node accepts clients, even if others serve them better.
    /// That includes a drain in progress, because a load balancer must not close the connections before the node
    /// has sent its last responses.
    public Verdict admission() {
        return serving(departure.isFinal());
    }

    private Verdict serving(boolean isFinishing) {
        var known = view.get();
        if (known.drained()) return Verdict.down("the node was drained: restart it to serve clients again");
        if (known.shutBecause().isPresent())
            return Verdict.down("clients are refused: " + known.shutBecause().get());
        return known.serving() || isFinishing
                ? Verdict.UP
                : Verdict.down("the node does not serve clients while it is starting, catching up or stopping: wait");
    }

    /// Answers `/health/clients`. It ignores zones, or else the loss of a zone could leave no node up.
    public Verdict clients() {
        var verdict = admission();
        if (!verdict.isUp()) return verdict;
        if (departure.isFinal()) return Verdict.avoided("the node is shutting down");
        if (moves.isAvoided())
            return Verdict.avoided("other nodes serve clients better: " + detector.whyYields(config.self()));
        var shards = config.shards();
        for (int number = 0; number < shards.size(); number++)
            if (leaders.hasBetterNode(number))
                return Verdict.avoided("only other nodes reach the leader of " + shards.get(number));
        return verdict;
    }

    /// Answers `/health/clients?sends=true`, for which a missing second zone also counts. It is for a load
    /// balancer that falls back to an avoided node while none is up.
    public Verdict sends() {
        var verdict = clients();
        boolean lacksZone = verdict.isUp() && view.get().shards().stream().allMatch(this::lacksSecondZone);
        return lacksZone ? Verdict.avoided(ONE_ZONE) : verdict;
    }

    /// Answers `/health/leader/NAME`: whether this node leads the shard, with a second zone if it needs one. The
    /// status for an unknown name has the code 404.
    public Verdict leader(String shardName) {
        var verdict = serving(false);
        if (!verdict.isUp()) return verdict;
        int number = config.shardNumber(shardName);
        if (number < 0) return Verdict.avoided("the broker names are " + config.shards());
        if (!leads.of(number).isHere()) return Verdict.down("this node is not the leader of " + shardName);
        boolean lacksZone = view.get().shards().stream()
                .anyMatch(shard -> shard.name().equals(shardName) && lacksSecondZone(shard));
        return lacksZone ? Verdict.down(ONE_ZONE) : Verdict.UP;
    }

    private boolean lacksSecondZone(NodeView.ShardView shard) {
        if (!site.needsTwoZones() || shard.replication().recovery().waivesZones()) return false;
        int number = config.shardNumber(shard.name());
        return !site.hasMetSecondZone()
                || site.rejection(member -> config.nodes().hasReplica(number, member))
                        .isPresent();
    }
}
