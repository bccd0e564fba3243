// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.broker.node.ReplicaProbe;
import io.trijet.consensus.Generation;
import io.trijet.environment.NodeId;
import io.trijet.replication.Leadership;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.simulation.checker.LogGrowth;
import io.trijet.simulation.checker.Violation;
import io.trijet.world.World;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Checks invariants while the cluster runs: the safe end never decreases while a process lives, no two processes lead
/// in one term, and each member's positions are consistent. It only reads, so it does not change the run.
final class InvariantWatcher {
    private static final long POLL_NANOS = 50 * RunPlan.MILLI;

    private final SimulatedCluster cluster;
    private final World world;
    private final LogGrowth growth;
    private final BooleanSupplier mayRetreat;
    private final Consumer<Violation> violated;
    private final Map<Incarnation, Long> safeEnds = new HashMap<>();
    private final Map<NodeId, Long> givenUp = new HashMap<>();
    private final Map<Term, Incarnation> leaders = new HashMap<>();
    private final Map<String, Long> terms = new TreeMap<>();
    private final long[] opened;
    private final LongSupplier[] openedNow;

    /// One process of one member, for one of its shards.
    private record Incarnation(NodeId node, int number, String shard) {}

    private record Term(String shard, long number) {}

    InvariantWatcher(
            SimulatedCluster cluster, LogGrowth growth, BooleanSupplier mayRetreat, Consumer<Violation> violated) {
        this.cluster = cluster;
        this.growth = growth;
        this.mayRetreat = mayRetreat;
        this.violated = violated;
        world = cluster.world();
        opened = new long[cluster.members().size()];
        openedNow = cluster.members().stream()
                .map(member -> member.machine().meter().reader(ReplicationMetric.TERMS_OPENED))
                .toArray(LongSupplier[]::new);
    }

    void start() {
        world.observe(POLL_NANOS, this::poll);
        world.invariant(this::checkNewLeaders);
    }

    void poll() {
        cluster.members().forEach(this::poll);
    }

    /// Called after every event: checks new leaders before they can do much in their term.
    private void checkNewLeaders() {
        for (int i = 0; i < opened.length; i++) {
            long now = openedNow[i].getAsLong();
            if (now == opened[i]) continue;
            opened[i] = now;
            poll(cluster.members().get(i));
        }
    }

    private void poll(SimulatedMember member) {
        forgetGivenUp(member);
        for (var shard : cluster.shards())
            member.replicas().positions(shard).ifPresent(positions -> seen(member, shard, positions));
    }

    /// Resets the state of replicas that the member deleted because they moved to other nodes.
    private void forgetGivenUp(SimulatedMember member) {
        long now = member.machine().meter().count(ReplicationMetric.COPIES_GIVEN_UP);
        Long before = givenUp.put(member.id(), now);
        if (before == null || before == now) return;
        cluster.situations().met(Situation.COPY_GIVEN_UP);
        safeEnds.keySet().removeIf(life -> life.node().equals(member.id()));
    }

    private void seen(SimulatedMember member, String shard, ReplicaProbe.Positions view) {
        var process = new Incarnation(member.id(), member.machine().processes(), shard);
        growth.saw(shard, view.end(), world.nanos());
        checkEnds(process, view);
        if (view.leadership() instanceof Leadership.Leading(long term)) {
            long byNanos = member.machine().lane(shard).settledNanos();
            growth.sawLeader(shard, term, view.end(), byNanos);
            growth.sawStart(shard, view.start(), byNanos);
            checkLeader(process, term);
        }
    }

    private void checkEnds(Incarnation process, ReplicaProbe.Positions view) {
        if (view.indexedEnd() > view.safeEnd())
            report(
                    "nothing unsafe is served",
                    process + " has indexed up to " + view.indexedEnd() + ", but the safe end is " + view.safeEnd());
        Long before = safeEnds.put(process, view.safeEnd());
        if (before != null && view.safeEnd() < before && !mayRetreat.getAsBoolean())
            report("safe end never decreases", process + " went from " + before + " to " + view.safeEnd());
        if (view.safeEnd() > view.end())
            report("safe end is in the log", process + " reports safe end " + view.safeEnd() + ", end " + view.end());
        if (view.persistedEnd() > view.end())
            report(
                    "persisted end is in the log",
                    process + " reports persisted end " + view.persistedEnd() + ", end " + view.end());
    }

    private void checkLeader(Incarnation process, long term) {
        var before = leaders.putIfAbsent(new Term(process.shard(), term), process);
        if (before == null) countContested(process.shard(), term);
        else if (!before.equals(process))
            report("one leader per term", "term " + term + " was led by " + before + " and by " + process);
    }

    /// Records a contested election if a term was skipped. Only candidates raise the term, so a skipped term had no
    /// winner.
    private void countContested(String shard, long term) {
        Long highest = terms.get(shard);
        if (highest != null
                && term > highest + 1
                && term < Generation.TERMS
                && cluster.plan().mode() == ReplicationMode.RAFT)
            cluster.situations().met(Situation.CONTESTED_ELECTION);
        terms.merge(shard, term, Math::max);
    }

    private void report(String check, String what) {
        violated.accept(new Violation(check, what + " at " + world.nanos() + " ns"));
    }
}
