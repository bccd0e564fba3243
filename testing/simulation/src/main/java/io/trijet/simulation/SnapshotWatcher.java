// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.replication.Leadership;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.simulation.checker.Violation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/// Checks that a snapshot gives a replica all of the log that retention has left. It only reads, so it does not change
/// the run. The checks at the end would miss a shorter log, because retention soon cuts the others as far.
///
/// It applies to `raft` without forced recoveries. Elsewhere a log may have to begin above a committed tail that is
/// lost.
final class SnapshotWatcher {
    private final SimulatedCluster cluster;
    private final Consumer<Violation> violated;
    private final List<LongSupplier> counters;
    private final Map<String, Long> highestStarts = new HashMap<>();
    private long seenCount;

    SnapshotWatcher(SimulatedCluster cluster, Consumer<Violation> violated) {
        this.cluster = cluster;
        this.violated = violated;
        counters = cluster.members().stream()
                .flatMap(member -> Stream.of(ReplicationMetric.SEEDS_SENT, ReplicationMetric.RESEEDED)
                        .map(member.machine().meter()::reader))
                .toList();
    }

    void start() {
        var plan = cluster.plan();
        if (plan.mode() == ReplicationMode.RAFT && !plan.faults().contains(Fault.LOST_MAJORITY))
            cluster.world().invariant(this::checkAfterSnapshot);
    }

    private void checkAfterSnapshot() {
        long count = 0;
        for (var counter : counters) count += counter.getAsLong();
        if (count == seenCount) return;
        seenCount = count;
        cluster.shards().forEach(this::check);
    }

    /// Compares the logs that are empty, as after a reset, with those that have records.
    private void check(String shard) {
        var logs = cluster.members().stream()
                .flatMap(member -> member.replicas().positions(shard).stream())
                .toList();
        for (var log : logs)
            if (log.start() < log.end() || log.leadership() instanceof Leadership.Leading)
                highestStarts.merge(shard, log.start(), Math::max);
        long allowed = highestStarts.getOrDefault(shard, Long.MAX_VALUE);
        for (var log : logs)
            if (log.start() > allowed)
                violated.accept(new Violation(
                        "a snapshot skips no retained log",
                        "a log of " + shard + " begins at " + log.start() + ", and no other above " + allowed + " at "
                                + cluster.world().nanos() + " ns"));
    }
}
