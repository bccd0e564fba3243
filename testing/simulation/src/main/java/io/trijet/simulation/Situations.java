// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.replication.ReplicationMode;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Counts situations, seen by the simulator (`Situation`) and by the nodes (their fault metrics).
final class Situations {
    /// The situations that a mixed suite reaches too rarely. `PromotionSeedsTest`, `PartitionSeedsTest`,
    /// `EverydaySeedsTest` and `NewGroupSeedsTest` require them of their own seeds.
    private static final Set<Situation> RARE = Set.of(
            Situation.DATA_LOSS_ACCEPTED,
            Situation.QUORUMS_ON_BOTH_SIDES,
            Situation.RELAY_LOST,
            Situation.REPLICAS_MOVED,
            Situation.CONSUMERS_DEPLOYED,
            Situation.CONSUMERS_KILLED,
            Situation.KILLED_AFTER_GO_AWAY,
            Situation.RECEIVE_REPEATED,
            Situation.NEW_GROUPS_RESTARTED,
            Situation.LEADER_CHANGED_AT_GROUP_START);

    private final EnumMap<Situation, Long> met = new EnumMap<>(Situation.class);
    private final TreeMap<String, Long> counted = new TreeMap<>();

    void met(Situation situation) {
        met(situation, 1);
    }

    void met(Situation situation, long times) {
        if (times > 0) met.merge(situation, times, Long::sum);
    }

    void counted(Map<String, Long> metrics) {
        metrics.forEach((name, count) -> counted.merge(name, count, Long::sum));
    }

    /// Adds the nodes' counters at the end of a run, and the situations that they stand for.
    void addMetrics(Map<String, Long> counts) {
        counted(counts);
        for (var situation : Situation.values())
            situation.metric().ifPresent(name -> met(situation, counts.getOrDefault(name, 0L)));
    }

    void add(Situations other) {
        other.met.forEach(this::met);
        counted(other.counted);
    }

    long times(Situation situation) {
        return met.getOrDefault(situation, 0L);
    }

    /// Returns the situations that never occurred although they are possible in the given mode, or in any mode if
    /// it is empty. Omits those in `RARE`.
    List<Situation> missing(Optional<ReplicationMode> mode) {
        return List.of(Situation.values()).stream()
                .filter(situation -> times(situation) == 0 && !RARE.contains(situation))
                .filter(situation -> mode.map(Stream::of)
                        .orElseGet(() -> Stream.of(ReplicationMode.values()))
                        .anyMatch(situation::isPossible))
                .toList();
    }

    Map<String, Long> metrics() {
        return counted;
    }
}
