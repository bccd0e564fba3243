// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.simulation.checker.RetriedSendLedger;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Reports each period of over 1.5 s in which a broker name had no leader that runs and reaches a majority. It only
/// reads, so it does not change the run.
final class LeaderGaps {
    private static final long MAX_MILLIS = 1_500;
    private static final long POLL_NANOS = 20 * RunPlan.MILLI;

    /// How long a leader must last to end a gap. Bytes that a cut has held back arrive only with their next
    /// retransmission, so a leader that steps down sooner may have reached nobody.
    private static final long MIN_LEADING_MILLIS = 200;

    private final SimulatedCluster cluster;
    private final Consumer<RetriedSendLedger.Period> listener;
    private final Map<String, Long> ledMillis = new TreeMap<>();
    private final Map<String, Long> leadsSinceMillis = new TreeMap<>();

    LeaderGaps(SimulatedCluster cluster, Consumer<RetriedSendLedger.Period> listener) {
        this.cluster = cluster;
        this.listener = listener;
    }

    void start() {
        cluster.world().observe(POLL_NANOS, this::poll);
    }

    private void poll() {
        long nowMillis = ClientRequests.wallMillis(cluster.world());
        for (var shard : cluster.shards()) {
            if (cluster.leader(shard).filter(this::reachesMajority).isEmpty()) {
                leadsSinceMillis.remove(shard);
                continue;
            }
            long sinceMillis = leadsSinceMillis.computeIfAbsent(shard, _ -> nowMillis);
            if (nowMillis - sinceMillis < MIN_LEADING_MILLIS) continue;
            Long before = ledMillis.put(shard, nowMillis);
            if (before != null && sinceMillis - before > MAX_MILLIS)
                listener.accept(new RetriedSendLedger.Period(before, sinceMillis));
        }
    }

    private boolean reachesMajority(SimulatedMember leader) {
        var network = cluster.network();
        long count = cluster.members().stream()
                .filter(SimulatedMember::isServing)
                .filter(other -> !network.isCut(leader.id(), other.id()) && !network.isCut(other.id(), leader.id()))
                .count();
        return 2 * count > cluster.members().size();
    }
}
