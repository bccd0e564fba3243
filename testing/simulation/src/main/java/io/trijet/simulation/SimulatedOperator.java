// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.replication.PromoteOutcome;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.TransferOutcome;
import io.trijet.world.World;
import java.util.List;
import java.util.random.RandomGenerator;

/// An operator who changes the leader manually. In modes without elections it promotes a live member if there has been
/// no leader for a while, or if the leader asks to be replaced. It tries another member if rejected, and accepts data
/// loss only if the plan allows it.
final class SimulatedOperator {
    private static final long POLL_NANOS = 500 * RunPlan.MILLI;
    private static final long PROMOTE_AFTER_NANOS = 2_000 * RunPlan.MILLI;
    private static final int REJECTIONS_BEFORE_LOSS = 2;

    private final SimulatedCluster cluster;
    private final World world;
    private final RandomGenerator chance;
    private long leaderlessSinceNanos = -1;
    private boolean isAsking;
    private int rejections;
    private boolean isLossPossible;
    private boolean hasAcceptedLoss;
    private boolean hasPromoted;

    SimulatedOperator(SimulatedCluster cluster) {
        this.cluster = cluster;
        world = cluster.world();
        chance = world.random("operator");
    }

    void start() {
        boolean isNeeded =
                cluster.plan().mode() == ReplicationMode.ASYNC || cluster.plan().mode() == ReplicationMode.SYNC;
        if (isNeeded) world.after(POLL_NANOS, this::poll);
    }

    boolean hasAcceptedLoss() {
        return hasAcceptedLoss;
    }

    /// Makes the operator accept a possible loss if promotions are rejected, as `recovery.md` says for this case.
    void twoLogsAreIncomplete() {
        isLossPossible = true;
    }

    /// Ends that permission, because the member that was rolled back has caught up.
    void logsAreComplete() {
        isLossPossible = false;
    }

    boolean hasPromoted() {
        return hasPromoted;
    }

    /// Moves leadership to any running member, regardless of the current leader.
    void promoteSomebody() {
        List<SimulatedMember> able =
                cluster.members().stream().filter(SimulatedMember::isServing).toList();
        if (able.isEmpty() || isAsking) return;
        var chosen = able.get(chance.nextInt(able.size()));
        if (cluster.plan().mode() == ReplicationMode.RAFT) transferTo(chosen);
        else promote(chosen);
    }

    private void transferTo(SimulatedMember member) {
        var shards = cluster.initialShards();
        var shard = shards.get(chance.nextInt(shards.size()));
        var leader = cluster.leader(shard);
        if (leader.isEmpty()) return;
        leader.get().broker().orElseThrow().transfer(shard, member.id(), outcome -> {
            switch (outcome) {
                case TransferOutcome.Transferred _ -> cluster.situations().met(Situation.TRANSFERRED);
                case TransferOutcome.Rejected _ -> cluster.situations().met(Situation.TRANSFER_REFUSED);
            }
        });
    }

    private void poll() {
        world.after(POLL_NANOS, this::poll);
        if (cluster.leader().filter(leader -> !needsReplacement(leader)).isPresent()) {
            leaderlessSinceNanos = -1;
            rejections = 0;
            return;
        }
        if (leaderlessSinceNanos < 0) leaderlessSinceNanos = world.nanos();
        if (world.nanos() - leaderlessSinceNanos >= PROMOTE_AFTER_NANOS) promoteSomebody();
    }

    /// Returns true if the leader's log has damage that no other member can repair.
    private static boolean needsReplacement(SimulatedMember leader) {
        return SimulatedCluster.shard(leader, SimulatedCluster.SHARD)
                .filter(shard -> !shard.damage().isEmpty())
                .filter(shard -> !shard.replication().trouble().isEmpty())
                .isPresent();
    }

    private void promote(SimulatedMember member) {
        boolean mayAcceptLoss = isLossPossible || cluster.plan().intensity().mayLoseData();
        boolean accepts = mayAcceptLoss && rejections >= REJECTIONS_BEFORE_LOSS;
        isAsking = true;
        hasPromoted = true;
        if (accepts) {
            hasAcceptedLoss = true;
            cluster.situations().met(Situation.DATA_LOSS_ACCEPTED);
        }
        // A process that dies during the request never responds.
        var timeout = world.after(10 * RunPlan.SECOND, () -> isAsking = false);
        member.broker().orElseThrow().promote(SimulatedCluster.SHARD, accepts, outcome -> {
            timeout.cancel();
            isAsking = false;
            switch (outcome) {
                case PromoteOutcome.Promoted _ -> cluster.situations().met(Situation.PROMOTED);
                case PromoteOutcome.Rejected _ -> {
                    rejections++;
                    cluster.situations().met(Situation.PROMOTION_REFUSED);
                }
            }
        });
    }
}
