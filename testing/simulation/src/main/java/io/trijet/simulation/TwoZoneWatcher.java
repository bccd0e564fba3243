// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.broker.view.NodeView;
import io.trijet.consensus.Generation;
import io.trijet.replication.Leadership;
import io.trijet.simulation.checker.Violation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Checks under `ack-zones = 2` that everything below a leader's safe end is on disk in two zones.
///
/// It compares a leader's safe end with what the members have persisted a moment *later*. It therefore checks only
/// periods in which every member keeps running and responding, and only a safe end that has advanced under one leader.
final class TwoZoneWatcher {
    private static final long LOOK_NANOS = 200 * RunPlan.MILLI;

    private record Lead(String shard, long term, Generation generation) {}

    private final SimulatedCluster cluster;
    private final Consumer<Violation> violated;
    /// The last rounds of views in a row, the youngest last.
    private final ArrayDeque<List<NodeView>> rounds = new ArrayDeque<>();
    private List<Integer> processes = List.of();

    TwoZoneWatcher(SimulatedCluster cluster, Consumer<Violation> violated) {
        this.cluster = cluster;
        this.violated = violated;
    }

    void start() {
        if (cluster.zones().needsTwoZones()) look();
    }

    private void look() {
        var views = new ArrayList<NodeView>();
        for (var member : cluster.members())
            if (member.isServing()) member.broker().orElseThrow().look(views::add);
        cluster.world().after(LOOK_NANOS, () -> {
            seen(List.copyOf(views));
            look();
        });
    }

    private void seen(List<NodeView> views) {
        var now = cluster.members().stream()
                .map(member -> member.machine().processes())
                .toList();
        boolean isWhole = views.size() == now.size() && now.equals(processes);
        processes = now;
        if (!isWhole) rounds.clear();
        else rounds.add(views);
        if (rounds.size() < 3) return;
        var before = safeEnds(rounds.remove());
        safeEnds(rounds.getFirst()).forEach((lead, safeEnd) -> {
            if (safeEnd > before.getOrDefault(lead, Long.MAX_VALUE)) check(lead, safeEnd);
        });
    }

    private static Map<Lead, Long> safeEnds(List<NodeView> views) {
        var ends = new LinkedHashMap<Lead, Long>();
        for (var view : views)
            for (var shard : view.shards())
                if (shard.replication().recovery().isRestored()
                        && shard.replication().leadership() instanceof Leadership.Leading(long term))
                    ends.put(
                            new Lead(
                                    shard.name(),
                                    term,
                                    shard.replication().recovery().generation()),
                            shard.replication().safeEnd());
        return ends;
    }

    private void check(Lead lead, long safeEnd) {
        var shard = lead.shard;
        var zones = new TreeSet<String>();
        for (var view : rounds.getLast()) {
            var own = view.shards().stream()
                    .filter(one -> one.name().equals(shard))
                    .findFirst();
            // A new shard is not in a view yet, and a replica may have lost its log to damage.
            if (own.isEmpty() || !own.get().replication().trouble().isEmpty()) return;
            // A forced recovery may have truncated it since.
            if (!own.get().replication().recovery().generation().equals(lead.generation)) return;
            if (own.get().replication().persistedEnd() >= safeEnd)
                zones.add(cluster.zones().of(view.self()));
        }
        if (zones.size() >= 2) cluster.situations().met(Situation.SAFE_IN_TWO_ZONES);
        else
            violated.accept(new Violation(
                    "what is safe is in two zones",
                    shard + " was safe up to " + safeEnd + ", which only " + zones + " had"));
    }
}
