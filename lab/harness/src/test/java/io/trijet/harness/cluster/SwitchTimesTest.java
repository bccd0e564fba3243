// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.answer.ReplicationReport;
import io.trijet.harness.cluster.SwitchTimes.NodeShardReport;
import io.trijet.harness.cluster.SwitchTimes.Step;
import io.trijet.harness.cluster.SwitchTimes.Switch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

final class SwitchTimesTest {
    private static final Switch AWAY_FROM_N0 = new Switch("n0", 2, 1_000);

    /// `changes` are `atMillis change term`.
    private static NodeShardReport account(String node, String... changes) {
        var rows = new ArrayList<Map<String, Object>>();
        for (var change : changes) {
            var parts = change.split(" ", -1);
            rows.add(
                    Map.of("atMillis", Long.parseLong(parts[0]), "change", parts[1], "term", Long.parseLong(parts[2])));
        }
        return new NodeShardReport(
                node,
                ReplicationReport.of(
                                JsonMapper.shared().valueToTree(Map.of("groups", List.of(Map.of("changes", rows)))))
                        .shards()
                        .getFirst());
    }

    @Test
    void a_failover_is_split_into_consecutive_phases() {
        var times = SwitchTimes.NONE.and(
                AWAY_FROM_N0,
                List.of(
                        account("n1", "900 leaderless 0", "1040 leaderless 1", "1100 leads 2", "1130 safe 2"),
                        account("n2", "1020 leaderless 1", "1120 follows 2"),
                        account("n3", "1050 leaderless 1", "1150 follows 2")));
        assertThat(times.phases(OptionalLong.of(1_000)))
                .containsExactly(
                        Map.entry("detectMillis", 20L),
                        Map.entry("electMillis", 80L),
                        Map.entry("catchUpMillis", 30L),
                        Map.entry("publishRouteMillis", 20L));
    }

    @Test
    void events_before_the_fault_after_the_switch_or_from_the_failed_node_are_ignored() {
        var times = SwitchTimes.NONE.and(
                AWAY_FROM_N0,
                List.of(
                        account("n1", "999 leaderless 1", "1100 leads 2", "9000 leaderless 3", "9100 safe 3"),
                        account("n0", "8000 follows 2")));
        assertThat(times).isEqualTo(new SwitchTimes(Map.of(Step.ELECTED, 1_100L)));
    }

    @Test
    void events_of_a_node_restarted_after_the_election_are_ignored() {
        var leader = account("n1", "1100 leads 2", "1130 safe 2");
        var again = account("n2", "8000 leaderless 2", "8100 follows 2");
        assertThat(SwitchTimes.NONE.and(AWAY_FROM_N0, List.of(again, leader)).millis())
                .doesNotContainKey(Step.ROUTED);
        var first = account("n2", "1120 follows 2", "8000 leaderless 2", "8100 follows 2");
        assertThat(SwitchTimes.NONE.and(AWAY_FROM_N0, List.of(first, leader)).millis())
                .containsEntry(Step.ROUTED, 1_120L);
    }

    @Test
    void times_from_earlier_observations_are_retained() {
        var early = SwitchTimes.NONE.and(AWAY_FROM_N0, List.of(account("n2", "1020 leaderless 1", "1120 follows 2")));
        var all = early.and(AWAY_FROM_N0, List.of(account("n1", "1100 leads 2", "1130 safe 2")));
        assertThat(all)
                .isEqualTo(new SwitchTimes(
                        Map.of(Step.DETECTED, 1_020L, Step.ELECTED, 1_100L, Step.SAFE, 1_130L, Step.ROUTED, 1_120L)));
        var again = account("n3", "8000 leaderless 2", "8100 follows 2");
        assertThat(all.and(AWAY_FROM_N0, List.of(again)))
                .as("one that began anew when the leader no longer told of its election")
                .isEqualTo(all);
    }
}
