// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.replication.MemberHealth;
import io.trijet.replication.ReplicationMode;
import io.trijet.world.DiskSnapshot;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// A copy of a member's disk from which the member is restarted later: a restored backup, or a volume that was rolled
/// back.
///
/// It is restored only once every other member has seen this member's progress beyond the copy. Otherwise the cluster
/// could not detect the rollback, through no fault of its own.
final class StaleDisk {
    private static final long POLL_NANOS = 1_100 * RunPlan.MILLI;
    /// The number of polls with a working connection after which a progress report is assumed to have arrived.
    /// Members report every second, and up to one message in thirty is lost.
    private static final int CONNECTED_POLLS = 3;

    private final SimulatedMember member;
    private final SimulatedCluster cluster;
    private final FaultInjector injector;
    private final DiskSnapshot copy;
    private final Map<String, Long> ends = new TreeMap<>();
    private final int process;
    private final Map<NodeId, Integer> connectedPolls = new TreeMap<>();

    StaleDisk(SimulatedMember member, SimulatedCluster cluster, FaultInjector injector) {
        this.member = member;
        this.cluster = cluster;
        this.injector = injector;
        copy = DiskSnapshot.of(member.machine().disk());
        process = member.machine().processes();
        for (var shard : cluster.shards())
            SimulatedCluster.shard(member, shard)
                    .ifPresent(view -> ends.put(shard, view.replication().end()));
    }

    /// Waits until every other member has seen enough progress, then for `moreNanos`, and restores the copy.
    void restoreLater(long moreNanos, Runnable down) {
        if (injector.isStopped()) {
            injector.releaseRollback();
        } else if (isProgressKnownToAll()) {
            cluster.world().after(moreNanos, () -> restore(down));
        } else {
            if (member.isServing() && hasAdvanced())
                for (var other : others()) if (isConnectedTo(other)) connectedPolls.merge(other.id(), 1, Integer::sum);
            cluster.world().after(POLL_NANOS, () -> restoreLater(moreNanos, down));
        }
    }

    private List<SimulatedMember> others() {
        return cluster.members().stream().filter(other -> other != member).toList();
    }

    private boolean isProgressKnownToAll() {
        return others().stream().allMatch(other -> connectedPolls.getOrDefault(other.id(), 0) >= CONNECTED_POLLS);
    }

    /// Returns true if this member and `other` can exchange messages.
    private boolean isConnectedTo(SimulatedMember other) {
        return other.isServing() && considersAlive(member, other) && considersAlive(other, member);
    }

    private boolean considersAlive(SimulatedMember one, SimulatedMember another) {
        return cluster.shards().stream()
                .allMatch(shard -> SimulatedCluster.shard(one, shard).stream()
                        .flatMap(view -> view.replication().replicas().stream())
                        .anyMatch(row -> row.node().equals(another.id()) && row.state() == MemberHealth.State.ALIVE));
    }

    /// Returns true if, since the copy was taken, the member has restarted or all its shards have advanced.
    private boolean hasAdvanced() {
        if (member.machine().processes() != process) return true;
        return cluster.shards().stream()
                .allMatch(shard -> SimulatedCluster.shard(member, shard)
                        .filter(view -> view.replication().safeEnd() > ends.getOrDefault(shard, Long.MAX_VALUE))
                        .isPresent());
    }

    private void restore(Runnable down) {
        injector.releaseRollback();
        boolean isAnyLost = injector.isAnyCorrupted()
                || injector.isAnotherStateless(member)
                || isAnotherVoterInSnapshot()
                || (cluster.members().stream().anyMatch(SimulatedMember::wasWiped) && !cluster.isHealthy());
        if (injector.isStopped() || isAnyLost) return;
        cluster.situations().met(Situation.OLDER_COPY_RESTORED);
        injector.rolledBack(hasCaughtUp());
        if (mayAnotherBeIncomplete()) {
            injector.operator().twoLogsAreIncomplete();
            cluster.world().after(POLL_NANOS, this::awaitCompleteLogs);
        }
        for (var shard : cluster.shards())
            SimulatedCluster.shard(member, shard).ifPresent(view -> member.rollsBackFrom(view.replication()));
        if (member.machine().isUp()) member.machine().kill();
        member.restore(copy);
        down.run();
    }

    /// Returns true if, in `raft`, another member needs a snapshot, or has not finished installing one, even if it is
    /// down. During the install, neither it nor a restored copy may vote, so the majority would be lost.
    private boolean isAnotherVoterInSnapshot() {
        return cluster.plan().mode() == ReplicationMode.RAFT
                && IntStream.range(0, cluster.shards().size())
                        .anyMatch(shard -> others().stream()
                                .anyMatch(other -> other.isInstallingSnapshot(shard) || isPassed(other, shard)));
    }

    /// Returns true if the member's log ends before another one starts, so that a snapshot may be on its way to it.
    private boolean isPassed(SimulatedMember other, int shard) {
        var name = cluster.shards().get(shard);
        long end = SimulatedCluster.shard(other, name)
                .map(view -> view.replication().end())
                .orElse(Long.MAX_VALUE);
        return cluster.members().stream()
                .flatMap(each -> SimulatedCluster.shard(each, name).stream())
                .anyMatch(view -> view.replication().start() > end);
    }

    private void awaitCompleteLogs() {
        if (injector.isAnyRolledBack() || !cluster.isHealthy())
            cluster.world().after(POLL_NANOS, this::awaitCompleteLogs);
        else injector.operator().logsAreComplete();
    }

    /// Returns true if, in `sync`, another member runs but does not serve, as while it installs a snapshot. With two
    /// incomplete members, `promote` cannot rule out a loss.
    private boolean mayAnotherBeIncomplete() {
        return cluster.plan().mode() == ReplicationMode.SYNC
                && others().stream()
                        .flatMap(other -> other.broker().stream())
                        .anyMatch(broker -> !broker.view().serving());
    }

    /// Returns a condition that holds once the member has passed the current safe end of every shard. Until then
    /// its rollback may be undetected.
    private BooleanSupplier hasCaughtUp() {
        var safeEnds = new TreeMap<String, Long>();
        for (var shard : cluster.shards())
            for (var each : cluster.members())
                safeEnd(each, shard).ifPresent(end -> safeEnds.merge(shard, end, Math::max));
        return () -> member.isServing()
                && safeEnds.entrySet().stream()
                        .allMatch(
                                before -> safeEnd(member, before.getKey()).orElse(Long.MAX_VALUE) > before.getValue());
    }

    private static Optional<Long> safeEnd(SimulatedMember of, String shard) {
        return SimulatedCluster.shard(of, shard).map(view -> view.replication().safeEnd());
    }
}
