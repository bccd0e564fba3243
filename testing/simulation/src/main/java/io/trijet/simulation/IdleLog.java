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
    /// The time allowed for deletion in addition to the retention: two checkpoints, the indexes, and one retention
    /// pass each on the leader and a follower.
    private static final long DELETION_NANOS = 30 * RunPlan.SECOND;
    /// The extra time allowed for the key index, per KiB of segment size. A restart can replay two segments into
    /// one index run, with four keys per KiB. While idle, the leader and then a follower write that run in three
    /// passes, here at 32 keys per second.
    private static final long INDEX_NANOS_PER_KIB = 1_500 * RunPlan.MILLI;

    private static final long POLL_NANOS = 97 * RunPlan.MILLI;
    private static final long SEND_NANOS = 90 * RunPlan.SECOND;

    private final SimulatedCluster cluster;
    private final RunPlan plan;
    private final LivenessChecks demands;

    IdleLog(SimulatedCluster cluster, LivenessChecks demands) {
        this.cluster = cluster;
        this.demands = demands;
        plan = cluster.plan();
    }

    /// Restarts the stopped cluster, and checks deletion before and after a burst that starts a new segment.
    /// Applies to a third of the seeds with short retention. Must be the last step of a run, because it deletes
    /// data that the other checks read.
    void check(EntitlementWatcher entitlement) {
        if (!plan.keeping().isShort()
                || plan.isLight()
                || plan.faults().contains(Fault.SMALL_DISKS)
                || cluster.world().random("idle log").nextInt(3) > 0) return;
        for (var member : cluster.members()) {
            member.release();
            member.start();
        }
        demands.await("the cluster starts once more", SEND_NANOS, () -> cluster.isHealthy() && hasLoadedSettings());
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
        demands.await("a burst fills a segment", SEND_NANOS, () -> leaderEnd() / plan.segmentBytes() > segment);
        producer.stop();
    }

    private long leaderEnd() {
        return cluster.leader()
                .flatMap(leader -> leader.replicas().positions(SimulatedCluster.SHARD))
                .map(ReplicaProbe.Positions::end)
                .orElse(0L);
    }

    /// Waits until retention has shortened every log, and fails on timeout. With wrong clocks only the size limit
    /// is checked, because a segment with a future timestamp may not expire for months.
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
            world.runFor(POLL_NANOS);
        }
    }

    /// Returns an allowance in bytes for delayed messages, which a wrong clock may leave pending. Neither they nor
    /// their padding count toward the size limit.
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
