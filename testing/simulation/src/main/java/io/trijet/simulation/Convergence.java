// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.broker.view.NodeView;
import io.trijet.shard.BrokerMetric;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.SnapshotWriter;
import io.trijet.simulation.checker.Violation;
import io.trijet.world.LinkQuality;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/// Detects that a repaired cluster without load has converged: everything is decided, scrubbed, and equal on all
/// replicas.
final class Convergence {
    private final SimulatedCluster cluster;
    /// The broker states of each shard when the members were last asked.
    private final Map<String, List<BrokerState>> states = new TreeMap<>();

    Convergence(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    /// Every leader of a shard has looked, and found no half message without a decision.
    boolean nothingIsPending() {
        return cluster.shards().stream()
                        .allMatch(name -> cluster.leader(name)
                                .flatMap(leader -> SimulatedCluster.shard(leader, name))
                                .filter(shard -> shard.indexedEnd()
                                        >= shard.replication().end())
                                .isPresent())
                && cluster.members().stream()
                        .allMatch(member -> member.machine().meter().gauge(BrokerMetric.TRANSACTIONS_PENDING) == 0);
    }

    boolean replicasAreEqual() {
        return cluster.shards().stream().allMatch(this::replicasAreEqual);
    }

    private boolean replicasAreEqual(String name) {
        long end = -1;
        if (cluster.leader(name).isEmpty()) return false;
        for (var member : cluster.members()) {
            var shard = SimulatedCluster.shard(member, name);
            if (shard.isEmpty()) return false;
            var view = shard.get().replication();
            if (end >= 0 && view.end() != end) return false;
            if (view.safeEnd() != view.end() || shard.get().indexedEnd() != view.end()) return false;
            end = view.end();
        }
        return true;
    }

    /// Asks the nodes now instead of using their last views. All must be in the same term at the same time:
    /// during a transfer one is ahead of the others, and a new term takes a few messages to begin.
    boolean logsEndTogether() {
        if (!replicasAreEqual()) return false;
        long asked = cluster.world().nanos();
        Map<String, TreeSet<String>> ends = new TreeMap<>();
        states.clear();
        var answers = new int[1];
        for (var member : cluster.members())
            member.broker().orElseThrow().look(view -> {
                answers[0]++;
                for (var shard : view.shards()) {
                    var replication = shard.replication();
                    ends.computeIfAbsent(shard.name(), _ -> new TreeSet<>())
                            .add(replication.leadership().term() + ":" + replication.end() + ":" + shard.indexedEnd());
                    states.computeIfAbsent(shard.name(), _ -> new ArrayList<>()).add(shard.state());
                }
            });
        boolean allAnswered =
                cluster.world().runUntil(() -> answers[0] == cluster.members().size(), RunPlan.SECOND);
        boolean atOnce = cluster.world().nanos() - asked < LinkQuality.PERFECT.minDelayNanos();
        return allAnswered && atOnce && ends.values().stream().allMatch(one -> one.size() == 1);
    }

    boolean areStatesEqual() {
        var violations = new ArrayList<Violation>();
        checkStates(violations::add);
        return violations.isEmpty();
    }

    /// Once the logs end together: what the members made of them must be equal, byte for byte.
    void checkStates(Consumer<Violation> violated) {
        states.forEach((shard, all) -> {
            var different = all.stream().map(Convergence::written).distinct().toList();
            if (different.size() > 1)
                violated.accept(new Violation("states are identical", shard + " has " + different));
        });
    }

    private static String written(BrokerState state) {
        var writer = new SnapshotWriter(state, 0, 0, Collections.emptySortedMap(), 1024);
        boolean isWhole = writer.writeSome(Integer.MAX_VALUE);
        assert isWhole : "a snapshot has more elements than an int counts";
        var digest = new CRC32C();
        digest.update(writer.bytes().asByteBuffer());
        return state.invisibleCount() + " popped messages, state #" + Long.toHexString(digest.getValue());
    }

    /// True once, from now on, the scrubber has found all bit rot and everything is repaired from other
    /// members. Kept files are also read from the disks, because a node cannot report what its scrubber misses.
    BooleanSupplier isScrubbed() {
        // One pass may have begun before the last bit flipped.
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
                && areKeptFilesSound();
    }

    private boolean areKeptFilesSound() {
        for (int number = 0; number < cluster.shards().size(); number++) {
            var files = new ArrayList<KeptFileBytes>();
            for (var member : cluster.members()) files.addAll(KeptFileBytes.of(member, number));
            if (!files.stream().allMatch(file -> file.isSound(files))) return false;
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
