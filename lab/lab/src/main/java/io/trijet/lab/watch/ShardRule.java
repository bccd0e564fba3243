// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.watch;

import io.trijet.api.answer.ReplicationReport.ReplicaReport;
import io.trijet.api.answer.ReplicationReport.ShardReport;
import io.trijet.harness.cluster.ClusterPlan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Builds the displayed state of a shard from its nodes' reports. Each row comes from the best-informed source and
/// carries its age. Pure.
public final class ShardRule {
    private ShardRule() {}

    public static List<State.Shard> shards(ClusterSnapshot snapshot) {
        if (snapshot.plan().isEmpty()) return List.of();
        var plan = snapshot.plan().get();
        return snapshot.brokerNames().stream()
                .map(brokerName -> shard(snapshot, plan, brokerName))
                .toList();
    }

    private static State.Shard shard(ClusterSnapshot snapshot, ClusterPlan plan, String brokerName) {
        var leader = leader(snapshot, brokerName);
        var report = leader.or(() -> longest(snapshot, brokerName)).flatMap(node -> node.shard(brokerName));
        var replicas = new ArrayList<State.Replica>();
        for (var node : snapshot.nodes()) replicas.add(replica(snapshot, node, brokerName, leader));
        return new State.Shard(
                brokerName,
                plan.mode().word(),
                leader.map(ClusterSnapshot.Node::name).orElse(null),
                snapshot.terms().getOrDefault(brokerName, 0L),
                report.map(ShardReport::end).orElse(0L),
                report.map(ShardReport::safeEnd).orElse(0L),
                plan.preferred(brokerName).orElse(null),
                plan.mode().electsLeaders(),
                replicas);
    }

    /// Returns the node that last reported the highest committed position. Used when the shard has no leader.
    private static Optional<ClusterSnapshot.Node> longest(ClusterSnapshot snapshot, String brokerName) {
        return snapshot.nodes().stream()
                .filter(node -> node.shard(brokerName).isPresent())
                .max(Comparator.comparingLong(
                        node -> node.shard(brokerName).orElseThrow().safeEnd()));
    }

    private static State.Replica replica(
            ClusterSnapshot snapshot,
            ClusterSnapshot.Node node,
            String brokerName,
            Optional<ClusterSnapshot.Node> leader) {
        boolean answers = snapshot.answers(node);
        var own = node.shard(brokerName);
        var leading = leader.flatMap(at -> at.shard(brokerName));
        var ownRow = own.flatMap(report -> report.replica(node.name()));
        var reported = leading.flatMap(report -> report.replica(node.name()));
        // A node's own report is more recent than the leader's view of it. For an unresponsive node both are
        // stale, and the longer log is the more recent.
        var best = answers && ownRow.isPresent() ? ownRow : longer(ownRow, reported);
        long end = leading.map(ShardReport::end).orElse(0L);
        boolean isLeader = leader.filter(node::equals).isPresent();
        return new State.Replica(
                node.name(),
                // A node that claims leadership but is not the recognized leader has not learned of the
                // new leader yet.
                own.filter(report -> answers && (isLeader || !report.leads()))
                        .map(ShardReport::role)
                        .orElse(""),
                own.map(ShardReport::term).orElse(null),
                best.flatMap(ReplicaReport::end).orElse(null),
                best.flatMap(ReplicaReport::flushed).orElse(null),
                own.map(ShardReport::safeEnd).orElse(null),
                reported.map(row -> answers
                                ? row.lagBytes().orElse(0L)
                                : Math.max(
                                        0,
                                        end - best.flatMap(ReplicaReport::end).orElse(0L)))
                        .orElse(null),
                answers && reported.flatMap(ReplicaReport::inSync).orElse(false),
                node.ageMillis(snapshot.atMillis()).orElse(null));
    }

    private static Optional<ReplicaReport> longer(Optional<ReplicaReport> one, Optional<ReplicaReport> other) {
        return Stream.of(one, other)
                .flatMap(Optional::stream)
                .max(Comparator.comparingLong(row -> row.end().orElse(0L)));
    }

    /// Returns a shard's leader in the given snapshot: the responding node that claims leadership in the highest
    /// term ever seen.
    ///
    /// An unresponsive node or a deposed leader never qualifies. The result is empty if two nodes qualify.
    static Optional<ClusterSnapshot.Node> leader(ClusterSnapshot snapshot, String brokerName) {
        long highest = snapshot.terms().getOrDefault(brokerName, 0L);
        var claiming = snapshot.nodes().stream()
                .filter(snapshot::answers)
                .filter(node -> node.shard(brokerName)
                        .filter(row -> row.leads() && row.term() == highest)
                        .isPresent())
                .toList();
        return claiming.size() == 1 ? Optional.of(claiming.getFirst()) : Optional.empty();
    }
}
