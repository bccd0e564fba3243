// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.replication.RecoveryStatus;
import io.trijet.replication.ReplicationView;
import io.trijet.simulation.checker.RecoveriesKeepTheRest;
import io.trijet.simulation.checker.RunEvidence;
import io.trijet.simulation.checker.Violation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.function.Consumer;

/// Records when each member entered each generation, and collects the input for `RecoveriesKeepTheRest`.
final class RecoveryWatcher {
    private static final long POLL_NANOS = 50 * RunPlan.MILLI;

    private record Replica(String node, String shard) {}

    private record Entered(long generationId, long nanos) {}

    private final SimulatedCluster cluster;
    private final Map<Replica, Entered> entered = new HashMap<>();
    private final Map<String, Long> furthestStarts = new HashMap<>();
    private long destroyedNanos = Long.MIN_VALUE;

    RecoveryWatcher(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    void start() {
        cluster.world().observe(POLL_NANOS, () -> cluster.members().forEach(this::poll));
    }

    private void poll(SimulatedMember member) {
        for (var shard : cluster.shards())
            SimulatedCluster.shard(member, shard).ifPresent(view -> seen(member, view.replication()));
    }

    private void seen(SimulatedMember member, ReplicationView view) {
        var now = new Entered(
                view.recovery().generation().id(),
                member.machine().lane(view.shard()).settledNanos());
        entered.merge(
                new Replica(member.id().name(), view.shard()),
                now,
                (before, _) -> before.generationId == now.generationId ? before : now);
        furthestStarts.merge(view.shard(), view.start(), Math::max);
    }

    void disksDestroyed() {
        destroyedNanos = cluster.world().nanos();
    }

    /// Returns true if, in every shard, all members are in sync, vote again and are in the same generation.
    boolean isRestored() {
        return cluster.isHealthy()
                && cluster.initialShards().stream().allMatch(shard -> {
                    var all = cluster.members().stream()
                            .flatMap(member -> SimulatedCluster.shard(member, shard).stream())
                            .map(view -> view.replication().recovery())
                            .toList();
                    return all.stream().allMatch(RecoveryStatus::isRestored)
                            && all.stream()
                                            .map(RecoveryStatus::generation)
                                            .distinct()
                                            .count()
                                    == 1;
                });
    }

    /// Runs the `RecoveriesKeepTheRest` check. The members must be stopped.
    void check(RunEvidence evidence, Consumer<Violation> violated) {
        var diverged = new HashSet<String>();
        for (var member : cluster.members()) diverged.addAll(LogDump.diverged(member));
        var fates = new RecoveriesKeepTheRest.Fates(
                send -> send.span().startedNanos()
                        > entered.getOrDefault(
                                        new Replica(send.node(), send.queue().broker()), new Entered(0, Long.MAX_VALUE))
                                .nanos,
                send -> diverged.contains(send.id()),
                send -> send.span().startedNanos() <= destroyedNanos
                        || send.position()
                                < furthestStarts.getOrDefault(send.queue().broker(), 0L));
        long setAside = RecoveriesKeepTheRest.check(evidence, fates, violated);
        cluster.situations().met(Situation.ACKNOWLEDGED_SET_ASIDE, setAside);
    }
}
