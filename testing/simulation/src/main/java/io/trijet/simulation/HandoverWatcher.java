// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.broker.node.IndexBacklog;
import io.trijet.environment.NodeId;
import io.trijet.replication.Leadership;
import io.trijet.replication.LeadershipChange;
import io.trijet.replication.ReplicationMetric;
import io.trijet.simulation.checker.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Checks that leadership is never transferred to a replica whose indexes are far behind its log. It only reads, so it
/// does not change the run.
///
/// Such a replica may win an election, because no other may have its log. So the watcher notes each term that one
/// opens, and reports it if a former leader records that it has transferred leadership for that term.
final class HandoverWatcher {
    private static final long POLL_NANOS = 50 * RunPlan.MILLI;

    /// How long a former leader may take to learn of its successor.
    private static final long LEARN_NANOS = 5 * RunPlan.SECOND;

    /// A term whose leader began it with `backlogBytes` of committed log still to index.
    private record LateStart(String shard, long term, NodeId leader, long backlogBytes, long nanos) {}

    private final SimulatedCluster cluster;
    private final Consumer<Violation> violated;
    private final long[] opened;
    private final LongSupplier[] openedNow;
    private final Map<String, Long> terms = new HashMap<>();
    private final List<LateStart> lateStarts = new ArrayList<>();

    HandoverWatcher(SimulatedCluster cluster, Consumer<Violation> violated) {
        this.cluster = cluster;
        this.violated = violated;
        openedNow = cluster.members().stream()
                .map(member -> member.machine().meter().reader(ReplicationMetric.TERMS_OPENED))
                .toArray(LongSupplier[]::new);
        opened = new long[openedNow.length];
    }

    void start() {
        cluster.world().invariant(this::findNewLeaders);
        cluster.world().observe(POLL_NANOS, this::checkLateStarts);
    }

    private void findNewLeaders() {
        for (int i = 0; i < opened.length; i++) {
            long now = openedNow[i].getAsLong();
            if (now == opened[i]) continue;
            opened[i] = now;
            for (var shard : cluster.shards()) noteIfLate(cluster.members().get(i), shard);
        }
    }

    private void noteIfLate(SimulatedMember member, String shard) {
        var found = member.replicas().positions(shard);
        if (found.isEmpty() || !(found.get().leadership() instanceof Leadership.Leading(long term))) return;
        if (term <= terms.getOrDefault(shard, 0L)) return;
        terms.put(shard, term);
        long backlogBytes = found.get().safeEnd() - found.get().indexedEnd();
        var tuning = member.broker().orElseThrow().parts().environment().tuning();
        if (backlogBytes > tuning.get(IndexBacklog.MAX_BYTES))
            lateStarts.add(new LateStart(
                    shard, term, member.id(), backlogBytes, cluster.world().nanos()));
    }

    private void checkLateStarts() {
        lateStarts.removeIf(start -> cluster.world().nanos() - start.nanos() > LEARN_NANOS);
        lateStarts.stream()
                .filter(this::wasTransferred)
                .findFirst()
                .ifPresent(start -> violated.accept(
                        new Violation("leadership goes only to a replica that can serve", start.toString())));
    }

    private boolean wasTransferred(LateStart start) {
        return cluster.members().stream()
                .flatMap(member -> member.replicas().view(start.shard()).stream())
                .flatMap(view -> view.replication().changes().stream())
                .anyMatch(
                        change -> change.kind() == LeadershipChange.Kind.HANDED_OVER && change.term() == start.term());
    }
}
