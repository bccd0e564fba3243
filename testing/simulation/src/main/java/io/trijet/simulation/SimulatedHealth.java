// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.replication.ReplicationView;
import io.trijet.shard.view.NodeView;
import java.util.List;
import java.util.function.Predicate;

/// Judges whether a simulated cluster has recovered from its faults.
record SimulatedHealth(SimulatedCluster cluster) {
    /// Returns true if the members that `counts` selects are serving, and each leader reports that they vote and have
    /// caught up.
    boolean areHealthy(Predicate<NodeId> counts) {
        var counted = cluster.members().stream()
                .filter(member -> counts.test(member.id()))
                .toList();
        return counted.stream().allMatch(member -> member.isAbsent() || member.isServing())
                && bootstrappedShards().stream().allMatch(shard -> areHealthy(shard, counted, counts));
    }

    /// Returns the shards that have been bootstrapped, so that a node may have voted in them.
    private List<String> bootstrappedShards() {
        boolean areAll = cluster.members().stream()
                .flatMap(member -> member.broker().stream())
                .flatMap(broker -> broker.nodeList().added().stream())
                .anyMatch(added -> !added.initialVoters().isEmpty());
        return areAll ? cluster.shards() : cluster.initialShards();
    }

    private boolean areHealthy(String shard, List<SimulatedMember> counted, Predicate<NodeId> counts) {
        var led = cluster.leader(shard)
                .flatMap(member -> SimulatedCluster.shard(member, shard))
                .map(NodeView.ShardView::replication);
        return led.isPresent()
                && counted.stream().noneMatch(member -> isLearner(member, led.get()))
                && led.get().replicas().stream().allMatch(replica -> replica.inSync() || !counts.test(replica.node()));
    }

    /// Returns true if the member should be a voter but is still a learner. Uses both views, because the leader's
    /// may predate the loss of the member's disk, and the member may not know the voters yet.
    private static boolean isLearner(SimulatedMember member, ReplicationView led) {
        return SimulatedCluster.shard(member, led.shard()).stream()
                .map(NodeView.ShardView::replication)
                .filter(own -> shouldVote(member, own) || shouldVote(member, led))
                .flatMap(own -> own.replicas().stream())
                .anyMatch(row -> row.node().equals(member.id()) && row.role().equals("learner"));
    }

    private static boolean shouldVote(SimulatedMember member, ReplicationView view) {
        return view.voters().isChanging() || view.voters().now().contains(member.id());
    }
}
