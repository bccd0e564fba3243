// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.answer.ReplicationReport;
import io.trijet.harness.cluster.SwitchTimes.NodeShardReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

final class FailoversTest {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final Failovers failovers = new Failovers();

    /// `changes` are `atMillis change term why`.
    private static NodeShardReport account(String node, String role, long term, String... changes) {
        var rows = new ArrayList<Map<String, Object>>();
        for (var change : changes) {
            var parts = change.split(" ", 4);
            rows.add(Map.of(
                    "atMillis",
                    Long.parseLong(parts[0]),
                    "change",
                    parts[1],
                    "term",
                    Long.parseLong(parts[2]),
                    "why",
                    parts.length > 3 ? parts[3] : ""));
        }
        var shard = Map.of("role", role, "term", term, "changes", rows);
        return new NodeShardReport(
                node,
                ReplicationReport.of(JSON.valueToTree(Map.of("groups", List.of(shard))))
                        .shards()
                        .getFirst());
    }

    private static Map<String, Object> fields(Failover failover) {
        return JSON.convertValue(failover, new TypeReference<>() {});
    }

    private List<Map<String, Object>> history() {
        return failovers.history().stream().map(FailoversTest::fields).toList();
    }

    private void ledByN0() {
        failovers.observe(
                "broker-a",
                List.of(
                        account("n0", "leader", 1, "100 leads 1", "105 safe 1"),
                        account("n1", "follower", 1, "90 leaderless 0", "110 follows 1")));
    }

    @Test
    void failover_phases_are_computed_from_the_changes_that_the_nodes_report() {
        ledByN0();
        assertThat(history()).isEmpty();
        failovers.fault("n0", "stopped by the lab: KILL", 1_000);
        failovers.observe(
                "broker-a",
                List.of(
                        account(
                                "n1",
                                "leader",
                                2,
                                "90 leaderless 0",
                                "110 follows 1",
                                "1020 leaderless 1",
                                "1090 leads 2",
                                "1100 safe 2"),
                        account("n2", "follower", 2, "1030 leaderless 1", "1105 follows 2")));
        assertThat(history())
                .singleElement()
                .satisfies(page -> assertThat(page)
                        .containsEntry("from", "n0")
                        .containsEntry("to", "n1")
                        .containsEntry("term", 2L)
                        .containsEntry("cause", "stopped by the lab: KILL")
                        .containsEntry("outageMillis", 100L)
                        .containsEntry("detectMillis", 20L)
                        .containsEntry("electMillis", 70L)
                        .containsEntry("catchUpMillis", 10L)
                        .containsEntry("publishRouteMillis", 5L));
    }

    @Test
    void phases_that_were_not_observed_are_omitted_until_they_are() {
        ledByN0();
        failovers.fault("n0", "died", 1_000);
        failovers.observe("broker-a", List.of(account("n1", "leader", 2, "1090 leads 2")));
        assertThat(history().getFirst())
                .containsEntry("electMillis", 90L)
                .doesNotContainKeys("outageMillis", "detectMillis", "catchUpMillis", "publishRouteMillis");
        failovers.observe("broker-a", List.of(account("n1", "leader", 2, "1090 leads 2", "1095 safe 2")));
        assertThat(history()).hasSize(1);
        assertThat(history().getFirst()).containsEntry("outageMillis", 95L);
    }

    @Test
    void the_old_leader_that_comes_back_much_later_does_not_lengthen_the_outage() {
        ledByN0();
        failovers.fault("n0", "died", 1_000);
        failovers.observe(
                "broker-a",
                List.of(
                        account("n1", "leader", 2, "1090 leads 2", "1095 safe 2"),
                        account("n0", "follower", 2, "9000 leaderless 1", "9100 follows 2")));
        assertThat(history().getFirst()).doesNotContainKey("publishRouteMillis");
    }

    @Test
    void a_cut_link_begins_an_outage_if_an_election_follows_but_not_if_a_transfer_does() {
        ledByN0();
        failovers.linkFault("n0", "cut", 1_000);
        failovers.observe(
                "broker-a",
                List.of(
                        account("n0", "follower", 2, "3000 handed-over 2 a link is broken"),
                        account("n1", "leader", 2, "3000 leads 2", "3005 safe 2")));
        assertThat(history().getFirst())
                .containsEntry("cause", "n0 transferred leadership: a link is broken")
                .doesNotContainKey("outageMillis");
        failovers.linkFault("n1", "cut", 4_000);
        failovers.observe("broker-a", List.of(account("n2", "leader", 3, "5000 leads 3", "5005 safe 3")));
        assertThat(history().getFirst()).containsEntry("cause", "cut").containsEntry("outageMillis", 1_005L);
    }

    @Test
    void a_leader_change_without_a_fault_has_no_outage() {
        ledByN0();
        failovers.fault("n2", "died", 1_000);
        failovers.observe("broker-a", List.of(account("n1", "leader", 2, "1090 leads 2", "1095 safe 2")));
        assertThat(history().getFirst())
                .containsEntry("cause", "no fault known to the lab")
                .doesNotContainKeys("outageMillis", "at");
    }

    @Test
    void leader_changes_while_the_lab_is_paused_are_not_recorded() {
        ledByN0();
        failovers.standStill(true);
        failovers.fault("n0", "stopped by the lab: GRACEFUL", 1_000);
        failovers.observe("broker-a", List.of(account("n1", "leader", 2, "1090 leads 2")));
        failovers.standStill(false);
        failovers.observe("broker-a", List.of(account("n2", "leader", 3, "9000 leads 3")));
        assertThat(history()).isEmpty();
        failovers.fault("n2", "died", 10_000);
        failovers.observe("broker-a", List.of(account("n0", "leader", 4, "10090 leads 4")));
        assertThat(history()).singleElement().satisfies(page -> assertThat(page).containsEntry("from", "n2"));
    }

    @Test
    void a_leadership_transfer_is_recorded_with_its_reason() {
        ledByN0();
        failovers.handedOver("broker-a", 2);
        failovers.observe("broker-a", List.of(account("n1", "leader", 2, "1090 leads 2")));
        assertThat(history().getFirst()).containsEntry("cause", "leadership transferred by the lab");
        var gaveAway = account("n1", "follower", 3, "2095 follows 3", "2095 handed-over 3 n0 is the preferred leader");
        failovers.observe("broker-a", List.of(account("n0", "leader", 3, "2090 leads 3"), gaveAway));
        assertThat(history().getFirst())
                .containsEntry("cause", "n1 transferred leadership: n0 is the preferred leader");
        failovers.observe("broker-a", List.of(account("n2", "leader", 4, "3090 leads 4")));
        failovers.handedOver("broker-a", 4);
        assertThat(history())
                .as("a later one does not change what is told of an earlier one")
                .extracting(page -> page.get("cause"))
                .containsExactly(
                        "leadership transferred by the lab",
                        "n1 transferred leadership: n0 is the preferred leader",
                        "leadership transferred by the lab");
    }

    @Test
    void a_fault_from_before_a_node_led_is_not_the_cause_of_its_failover() {
        failovers.fault("n0", "died", 50);
        ledByN0();
        failovers.observe("broker-a", List.of(account("n1", "leader", 2, "1090 leads 2")));
        assertThat(history().getFirst()).containsEntry("cause", "no fault known to the lab");
    }

    @Test
    void a_stale_leader_claim_is_ignored_and_only_the_latest_failovers_are_kept() {
        ledByN0();
        for (int i = 0; i <= Failovers.KEPT; i++) {
            failovers.observe(
                    "broker-a",
                    List.of(account("n0", "leader", 1, "100 leads 1"), account("n" + i % 2, "leader", 2 + i)));
        }
        assertThat(history()).hasSize(Failovers.KEPT);
        assertThat(history().getFirst()).containsEntry("term", 2L + Failovers.KEPT);
    }

    @Test
    void a_return_to_the_preferred_leader_does_not_replace_the_latest_failover() {
        ledByN0();
        failovers.fault("n0", "died", 1_000);
        failovers.observe("broker-a", List.of(account("n1", "leader", 2, "1090 leads 2", "1095 safe 2")));
        var back = account("n1", "follower", 3, "9095 follows 3", "9095 handed-over 3 n0 is the preferred leader");
        failovers.observe("broker-a", List.of(account("n0", "leader", 3, "9090 leads 3"), back));
        assertThat(history()).hasSize(2);
        assertThat(fields(failovers.latest().orElseThrow()))
                .containsEntry("to", "n1")
                .containsEntry("outageMillis", 95L);
    }

    @Test
    void leader_changes_during_startup_are_not_reported_as_failovers() {
        ledByN0();
        failovers.observe("broker-a", List.of(account("n0", "leader", 2, "300 leads 2")));
        assertThat(history()).as("the same leader in a new term").isEmpty();
        failovers.observe("broker-a", List.of(account("n1", "leader", 3, "400 leads 3")));
        failovers.settled();
        assertThat(failovers.latest()).isEmpty();
    }

    @Test
    void a_node_that_was_started_after_the_switch_does_not_lengthen_it() {
        ledByN0();
        failovers.fault("n0", "died", 1_000);
        failovers.observe("broker-a", List.of(account("n1", "leader", 2, "1090 leads 2", "1095 safe 2")));
        failovers.observe("broker-a", List.of(account("n2", "follower", 2, "63000 leaderless 2", "63100 follows 2")));
        assertThat(history().getFirst()).doesNotContainKey("publishRouteMillis");
    }
}
