// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Checks that in an unchanging network each available shard settles on a best-connected voter, after few changes.
final class LeaderPlacementChecks {
    /// The time for which a leader must stay. It exceeds the pause between transfers to a preferred leader.
    private static final long SETTLED_NANOS = 11 * RunPlan.SECOND;

    /// The maximum number of a shard's leaders within the hold-down time: the first, and one after each reason for
    /// a transfer, which are links, zones, load and preference.
    private static final int MAX_LEADERS = 5;

    /// The time after which links that were just repaired count as working, so that leaders are chosen once more.
    private static final long HOLD_DOWN_NANOS = 30 * RunPlan.SECOND;

    private record Tenure(NodeId leader, long term, long sinceNanos) {}

    private final ScenarioCluster stage;
    private final Connectivity connectivity;
    private final Map<String, List<Tenure>> tenures = new TreeMap<>();

    LeaderPlacementChecks(ScenarioCluster stage, Connectivity connectivity) {
        this.stage = stage;
        this.connectivity = connectivity;
    }

    void awaitSettled() {
        stage.await("leadership settles on a best-connected voter", () -> {
            boolean areSettled = true;
            for (var shard : connectivity.availableShards())
                areSettled &= observe(shard)
                        .filter(tenure -> isSettled(tenure, shard))
                        .isPresent();
            return areSettled;
        });
    }

    private boolean isSettled(Tenure tenure, String shard) {
        return stage.world.nanos() - tenure.sinceNanos >= SETTLED_NANOS
                && connectivity.isBestConnected(tenure.leader, shard);
    }

    /// Checks, shortly after a repair, that leadership has not returned to a node whose links may break again.
    void checkNotReturned() {
        for (var shard : connectivity.availableShards())
            observe(shard)
                    .ifPresent(tenure -> stage.require(
                            "leadership does not follow a flapping link",
                            connectivity.isBestConnected(tenure.leader, shard),
                            shard + " with " + tenure));
    }

    /// Records the shard's current leader, and returns its tenure.
    private Optional<Tenure> observe(String shard) {
        return stage.cluster.leader(shard).map(leader -> {
            long term = SimulatedCluster.leadership(leader, shard).orElseThrow().term();
            var seen = tenures.computeIfAbsent(shard, _ -> new ArrayList<>());
            if (seen.isEmpty() || seen.getLast().term < term) {
                seen.add(new Tenure(leader.id(), term, stage.world.nanos()));
                long windowNanos = stage.world.nanos() - HOLD_DOWN_NANOS;
                long recentCount = seen.stream()
                        .filter(tenure -> tenure.sinceNanos > windowNanos)
                        .count();
                stage.require("leadership does not flap", recentCount <= MAX_LEADERS, shard + " with " + seen);
            }
            return seen.getLast();
        });
    }
}
