// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.consensus.Generation;
import io.trijet.replication.Leadership;
import io.trijet.replication.ReplicationView;
import io.trijet.shard.view.NodeView;
import io.trijet.simulation.checker.Violation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Checks under `ack-zones = 2` that everything below a leader's safe end is on disk in two zones.
///
/// It checks only periods in which every member keeps running, and only a safe end that has advanced under one leader.
final class TwoZoneWatcher {
    private static final long POLL_NANOS = 200 * RunPlan.MILLI;

    private record Lead(String shard, long term, Generation generation) {}

    private final SimulatedCluster cluster;
    private final Consumer<Violation> violated;
    private Map<Lead, Long> safeEnds = Map.of();
    private List<Integer> processes = List.of();

    TwoZoneWatcher(SimulatedCluster cluster, Consumer<Violation> violated) {
        this.cluster = cluster;
        this.violated = violated;
    }

    void start() {
        if (cluster.zones().needsTwoZones()) cluster.world().observe(POLL_NANOS, this::poll);
    }

    private void poll() {
        var running = cluster.members().stream()
                .filter(member -> member.broker().isPresent())
                .map(member -> member.machine().processes())
                .toList();
        boolean isWhole = running.size() == cluster.members().size() && running.equals(processes);
        processes = running;
        var before = safeEnds;
        safeEnds = isWhole ? safeEnds() : Map.of();
        safeEnds.forEach((lead, safeEnd) -> {
            if (safeEnd > before.getOrDefault(lead, Long.MAX_VALUE)) check(lead, safeEnd);
        });
    }

    private Map<Lead, Long> safeEnds() {
        var ends = new LinkedHashMap<Lead, Long>();
        for (var member : cluster.members())
            for (var shard : cluster.shards())
                if (SimulatedCluster.leadership(member, shard).orElse(null) instanceof Leadership.Leading(long term))
                    view(member, shard)
                            .filter(led -> led.recovery().isRestored())
                            .ifPresent(led -> ends.put(
                                    new Lead(shard, term, led.recovery().generation()), led.safeEnd()));
        return ends;
    }

    private static Optional<ReplicationView> view(SimulatedMember member, String shard) {
        return SimulatedCluster.shard(member, shard).map(NodeView.ShardView::replication);
    }

    private void check(Lead lead, long safeEnd) {
        var shard = lead.shard;
        var zones = new TreeSet<String>();
        for (var member : cluster.members()) {
            var own = view(member, shard);
            // A new shard is not in a view yet, and a replica may have lost its log to damage.
            if (own.isEmpty() || !own.get().trouble().isEmpty()) return;
            // A forced recovery may have truncated this replica's log meanwhile.
            if (!own.get().recovery().generation().equals(lead.generation)) return;
            // An acknowledgement can arrive after its sender's disk was rolled back.
            if (Math.max(own.get().persistedEnd(), member.rolledBackEnd(shard, lead.term)) >= safeEnd)
                zones.add(cluster.zones().of(member.id()));
        }
        if (zones.size() >= 2) cluster.situations().met(Situation.SAFE_IN_TWO_ZONES);
        else
            violated.accept(new Violation(
                    "what is safe is in two zones",
                    shard + " was safe up to " + safeEnd + ", which only " + zones + " had"));
    }
}
