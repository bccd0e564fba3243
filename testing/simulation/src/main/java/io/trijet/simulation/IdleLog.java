// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.broker.node.ReplicaProbe;
import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.NodeId;
import io.trijet.simulation.checker.ClientHistory;
import io.trijet.storage.Retention;
import java.util.ArrayList;
import java.util.List;

/// Checks that every replica deletes expired data in bounded time, even if nothing more is written.
final class IdleLog {
    /// Beyond the retention itself: for two checkpoints, the indexes, and a round each of leader and follower.
    private static final long DELETION_NANOS = 30 * RunPlan.SECOND;
    /// For each KiB of a segment. A start can replay two segments into one run of the key index, with four keys per
    /// KiB. While idle, the leader and then a follower write it in three passes, here at 32 keys per second.
    private static final long INDEX_NANOS_PER_KIB = 1_500 * RunPlan.MILLI;

    private static final long LOOK_NANOS = 97 * RunPlan.MILLI;
    private static final long SEND_NANOS = 90 * RunPlan.SECOND;

    private final SimulatedCluster cluster;
    private final RunPlan plan;
    private final LivenessChecks demands;

    IdleLog(SimulatedCluster cluster, LivenessChecks demands) {
        this.cluster = cluster;
        this.demands = demands;
        plan = cluster.plan();
    }

    /// The last step of a run, whose members were stopped to be judged: it would delete what the other checks read.
    /// In a third of the seeds that delete, the cluster starts again and gets a burst that ends in a new segment.
    void check(EntitlementWatcher entitlement) {
        if (!plan.keeping().isShort()
                || plan.isLight()
                || cluster.world().random("idle log").nextInt(3) > 0) return;
        for (var member : cluster.members()) {
            member.release();
            member.start();
        }
        demands.demand("the cluster starts once more", SEND_NANOS, () -> cluster.isWhole() && hasLoadedSettings());
        var limits = entitlement.settled();
        demandDeletion(limits);
        burst();
        demandDeletion(limits);
        cluster.situations().met(Situation.IDLE_LOG_DELETED);
    }

    private boolean hasLoadedSettings() {
        return cluster.leader()
                .flatMap(SimulatedMember::broker)
                .filter(broker -> broker.view().serving())
                .isPresent();
    }

    private void burst() {
        long segment = leaderEnd() / plan.segmentBytes();
        var producer = new SimulatedProducer(
                new SimulatedClient(cluster, new NodeId("burst")), SimulatedLoad.TOPIC, new ClientHistory());
        producer.start();
        demands.demand("a burst fills a segment", SEND_NANOS, () -> leaderEnd() / plan.segmentBytes() > segment);
        producer.stop();
    }

    private long leaderEnd() {
        return cluster.leader()
                .flatMap(leader -> leader.replicas().positions(SimulatedCluster.SHARD))
                .map(ReplicaProbe.Positions::end)
                .orElse(0L);
    }

    /// A segment that a wrong clock has dated may stay young for months, so only the size is demanded then.
    private void demandDeletion(Retention.Limits limits) {
        boolean isByAge = RetentionPlan.isByAge(limits) && !RetentionPlan.areClocksMoved(plan);
        long maxBytes = isByAge ? plan.segmentBytes() : Math.max(plan.segmentBytes(), limits.maxBytes());
        var world = cluster.world();
        long indexNanos = INDEX_NANOS_PER_KIB * plan.segmentBytes() / 1024;
        long deadline = world.nanos()
                + DELETION_NANOS
                + indexNanos
                + (isByAge ? limits.keep().toNanos() : 0);
        while (!longerThan(maxBytes + delayedBytes()).isEmpty()) {
            if (world.nanos() >= deadline)
                throw new LivenessChecks.Unmet(
                        "an idle log is deleted in time", longerThan(maxBytes) + " with " + limits);
            world.runFor(LOOK_NANOS);
        }
    }

    /// A wrong clock may leave delayed messages pending. Neither they nor their padding count toward the size limit.
    private long delayedBytes() {
        return 2
                * cluster.members().stream()
                        .mapToLong(member -> member.machine().meter().gauge(BrokerMetric.DELAYED_PENDING_BYTES))
                        .sum();
    }

    private List<String> longerThan(long maxBytes) {
        var found = new ArrayList<String>();
        for (var member : cluster.members())
            for (var shard : cluster.shards())
                member.replicas()
                        .positions(shard)
                        .filter(log -> log.end() - log.start() > maxBytes)
                        .ifPresent(log ->
                                found.add(member.id() + " has " + shard + " from " + log.start() + " to " + log.end()));
        return found;
    }
}
