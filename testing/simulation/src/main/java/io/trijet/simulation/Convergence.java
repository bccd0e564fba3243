// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.cluster.BrokerMetric;
import io.trijet.replication.Leadership;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.SnapshotWriter;
import io.trijet.shard.view.NodeView;
import io.trijet.simulation.checker.Violation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/// Detects that a repaired cluster without load has converged: everything is decided, scrubbed, and equal on all
/// replicas.
final class Convergence {
    private final SimulatedCluster cluster;

    Convergence(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    /// Returns true if no leader has an undecided half message and the gauges, which lag after a leader change,
    /// agree.
    boolean nothingIsPending() {
        return cluster.shards().stream()
                        .allMatch(name -> cluster.leader(name)
                                .filter(leader -> !leader.replicas().hasPendingTransactions(name))
                                .flatMap(leader -> leader.replicas().positions(name))
                                .filter(shard -> shard.indexedEnd() >= shard.end())
                                .isPresent())
                && pendingTransactions() == 0;
    }

    /// Returns the number of pending transactions according to the nodes' gauges.
    long pendingTransactions() {
        return cluster.members().stream()
                .mapToLong(member -> member.machine().meter().gauge(BrokerMetric.TRANSACTIONS_PENDING))
                .sum();
    }

    boolean replicasAreEqual() {
        return cluster.shards().stream().allMatch(this::replicasAreEqual);
    }

    private boolean replicasAreEqual(String name) {
        long end = -1;
        if (cluster.leader(name).isEmpty()) return false;
        for (var member : cluster.members()) {
            var shard = member.replicas().positions(name);
            if (shard.isEmpty()) return false;
            var view = shard.get();
            if (end >= 0 && view.end() != end) return false;
            if (view.safeEnd() != view.end() || view.indexedEnd() != view.end()) return false;
            end = view.end();
        }
        return true;
    }

    /// Returns true if the replicas are equal and in the same term. During a leadership transfer, one replica's
    /// term is ahead of the others, and starting the new term takes a few messages.
    boolean logsEndTogether() {
        return replicasAreEqual() && cluster.shards().stream().allMatch(this::hasOneTerm);
    }

    private boolean hasOneTerm(String shard) {
        var terms = cluster.members().stream()
                .flatMap(member -> SimulatedCluster.leadership(member, shard).stream())
                .map(Leadership::term);
        return terms.distinct().count() == 1;
    }

    boolean areStatesEqual() {
        var violations = new ArrayList<Violation>();
        checkStates(violations::add);
        return violations.isEmpty();
    }

    /// Checks that all replicas have byte-identical broker states. Call once `logsEndTogether` is true.
    void checkStates(Consumer<Violation> violated) {
        for (var shard : cluster.shards()) {
            var different = cluster.members().stream()
                    .map(member -> digestOf(
                            SimulatedCluster.shard(member, shard).orElseThrow().state()))
                    .distinct()
                    .toList();
            if (different.size() > 1)
                violated.accept(new Violation("states are identical", shard + " has " + different));
        }
    }

    private static String digestOf(BrokerState state) {
        var writer = new SnapshotWriter(state, 0, 0, Collections.emptySortedMap(), 1024);
        boolean isWhole = writer.writeSome(Integer.MAX_VALUE);
        assert isWhole : "a snapshot has more elements than an int counts";
        var digest = new CRC32C();
        digest.update(writer.bytes().asByteBuffer());
        return state.invisibleCount() + " popped messages, state #" + Long.toHexString(digest.getValue());
    }

    /// Returns a condition that holds once every replica has completed a full scrub after this call and all
    /// corruption is repaired. It also reads kept files directly, because a node cannot report what its scrubber
    /// misses.
    BooleanSupplier isScrubbed() {
        // Wait for two passes: the current one may have started before the last bit flipped.
        Map<SimulatedMember, Map<String, Long>> wanted = new HashMap<>();
        for (var member : cluster.members())
            wanted.put(
                    member,
                    cluster.shards().stream()
                            .collect(Collectors.toMap(name -> name, name -> passes(member, name) + 2)));
        return () -> wanted.entrySet().stream()
                        .allMatch(of -> of.getValue().entrySet().stream()
                                .allMatch(each -> isWhole(of.getKey(), each.getKey())
                                        && passes(of.getKey(), each.getKey()) >= each.getValue()))
                && areKeptFilesIntact();
    }

    private boolean areKeptFilesIntact() {
        for (int number = 0; number < cluster.shards().size(); number++) {
            var files = new ArrayList<KeptFileBytes>();
            for (var member : cluster.members()) files.addAll(KeptFileBytes.of(member, number));
            if (!files.stream().allMatch(file -> file.isIntact(files))) return false;
        }
        return true;
    }

    private static boolean isWhole(SimulatedMember member, String shard) {
        return SimulatedCluster.shard(member, shard)
                .filter(view -> view.damage().isEmpty())
                .isPresent();
    }

    private static long passes(SimulatedMember member, String shard) {
        return SimulatedCluster.shard(member, shard)
                .map(NodeView.ShardView::scrubPasses)
                .orElse(0L);
    }
}
