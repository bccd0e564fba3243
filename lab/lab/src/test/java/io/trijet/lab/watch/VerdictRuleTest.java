// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.lab.watch.Samples.Sample;
import io.trijet.lab.watch.State.Level;
import io.trijet.lab.watch.VerdictRule.LabFacts;
import io.trijet.lab.watch.VerdictRule.LastSwitch;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class VerdictRuleTest {
    /// A cluster that was led before.
    private static State.Verdict verdict(Looks looks) {
        var led = ClusterSnapshot.nothing(-10_000).next(Looks.healthy().at(-9_000));
        return verdict(led.next(looks.at(1_000)), Optional.empty());
    }

    private static State.Verdict verdict(ClusterSnapshot snapshot, Optional<LastSwitch> last) {
        return verdict(snapshot, new LabFacts(List.of(), last, Optional.empty(), Optional.empty()));
    }

    private static State.Verdict verdict(ClusterSnapshot snapshot, LabFacts besides) {
        return VerdictRule.verdict(snapshot, ShardRule.shards(snapshot), besides);
    }

    private static LabFacts withFault(State.Fault fault) {
        return new LabFacts(List.of(fault), Optional.empty(), Optional.empty(), Optional.empty());
    }

    @Test
    void nodes_stopped_by_the_lab_give_an_idle_verdict_with_the_reason() {
        var looks = Looks.healthy();
        for (var node : List.of("n0", "n1", "n2")) looks.process(node, "stopped", 1);
        var besides = new LabFacts(List.of(), Optional.empty(), Optional.of("modes are compared"), Optional.empty());
        assertThat(verdict(ClusterSnapshot.nothing(0).next(looks.at(1_000)), besides))
                .isEqualTo(new State.Verdict(
                        Level.IDLE, "The nodes are stopped because modes are compared; they restart afterwards."));
    }

    @Test
    void nodes_that_were_just_started_are_not_down() {
        var snapshot = ClusterSnapshot.nothing(0).next(new Looks(ClusterMode.RAFT).at(1_000));
        assertThat(verdict(snapshot, Optional.empty()))
                .isEqualTo(new State.Verdict(Level.STARTING, "Starting: 0 of 3 nodes respond so far."));
        snapshot = snapshot.next(
                new Looks(ClusterMode.RAFT).follows("n0", 0).follows("n1", 0).at(9_000));
        assertThat(verdict(snapshot, Optional.empty()))
                .isEqualTo(
                        new State.Verdict(Level.STARTING, "Starting: 2 of 3 nodes respond and are electing a leader."));
        snapshot = snapshot.next(Looks.healthy().at(10_000));
        assertThat(verdict(snapshot, Optional.empty()).level()).isEqualTo(Level.HEALTHY);
        snapshot = snapshot.next(new Looks(ClusterMode.RAFT).follows("n1", 1).at(20_000));
        assertThat(verdict(snapshot, Optional.empty()).level()).isEqualTo(Level.DOWN);
    }

    @Test
    void a_sync_cluster_without_a_leader_advises_a_promotion() {
        var looks =
                new Looks(ClusterMode.SYNC).follows("n0", 1).follows("n1", 1).follows("n2", 1);
        assertThat(verdict(ClusterSnapshot.nothing(0).next(looks.at(1_000)), Optional.empty())
                        .text())
                .contains("promote a node");
    }

    @Test
    void a_cluster_whose_sends_all_fail_is_degraded() {
        var snapshot = ClusterSnapshot.nothing(0).next(Looks.healthy().at(1_000));
        for (long acknowledged : new long[] {0, 1}) {
            var sample = new Sample(1_000, acknowledged, 398, null, null, Map.of());
            var besides = new LabFacts(List.of(), Optional.empty(), Optional.empty(), Optional.of(sample));
            assertThat(verdict(snapshot, besides).level())
                    .isEqualTo(acknowledged == 0 ? Level.DEGRADED : Level.HEALTHY);
        }
    }

    @Test
    void a_drained_node_is_reported_and_counts_for_no_majority() {
        var looks = Looks.healthy().drains("n2").follows("n2", 1);
        assertThat(verdict(looks).text())
                .isEqualTo("Degraded: n2 is drained and does not count toward a quorum until it is restarted."
                        + " Every broker name has a leader, 3 of 3 in sync.");
        looks.process("n0", "stopped", 1);
        assertThat(verdict(looks).text())
                .isEqualTo(
                        "Down: no leader for broker-a. 1 of 3 nodes respond and vote (drained: n2; restart it), and 2 are"
                                + " needed to elect a leader.");
    }

    @Test
    void a_healthy_cluster_reports_how_many_are_in_sync_and_what_the_last_switch_cost() {
        var snapshot = ClusterSnapshot.nothing(0).next(Looks.healthy().at(1_000));
        assertThat(verdict(snapshot, Optional.empty()))
                .isEqualTo(new State.Verdict(Level.HEALTHY, "Healthy: 3 of 3 in sync."));
        assertThat(verdict(snapshot, Optional.of(new LastSwitch(Duration.ofSeconds(252), Optional.of(310L))))
                        .text())
                .isEqualTo("Healthy: 3 of 3 in sync, last failover 00:04:12 ago, took 310 ms.");
        assertThat(verdict(snapshot, Optional.of(new LastSwitch(Duration.ofSeconds(252), Optional.of(69_564L))))
                        .text())
                .endsWith("took 70 s.");
    }

    @Test
    void the_verdict_is_idle_without_a_cluster_or_with_all_nodes_stopped() {
        assertThat(verdict(ClusterSnapshot.nothing(0), Optional.empty()).level())
                .isEqualTo(Level.IDLE);
        var looks = Looks.healthy();
        for (var node : List.of("n0", "n1", "n2")) looks.process(node, "stopped", 1);
        assertThat(verdict(looks).level()).isEqualTo(Level.IDLE);
    }

    @Test
    void a_stopped_follower_degrades_the_cluster_and_is_named() {
        var verdict = verdict(Looks.healthy().leads("n0", 1, "n0", "n1").process("n2", "stopped", 1));
        assertThat(verdict.level()).isEqualTo(Level.DEGRADED);
        assertThat(verdict.text())
                .isEqualTo("Degraded: n2 is stopped. Every broker name has a leader, 2 of 3 in sync.");
    }

    @Test
    void a_replica_that_is_catching_up_is_named_in_the_verdict() {
        assertThat(verdict(Looks.healthy().leads("n0", 1, "n0", "n1")).text())
                .contains("n2 is catching up on broker-a")
                .contains("2 of 3 in sync");
    }

    @Test
    void without_a_majority_it_is_down_and_says_how_many_are_needed() {
        var looks = new Looks(ClusterMode.RAFT).follows("n0", 1);
        for (var node : List.of("n1", "n2")) looks.process(node, "stopped", 1);
        assertThat(verdict(looks))
                .isEqualTo(new State.Verdict(
                        Level.DOWN,
                        "Down: no leader for broker-a. 1 of 3 nodes respond, and 2 are needed to elect a leader."));
    }

    @Test
    void a_sync_cluster_without_its_master_says_that_nobody_is_elected() {
        var looks = new Looks(ClusterMode.SYNC).follows("n1", 1).process("n0", "stopped", 1);
        assertThat(verdict(looks).level()).isEqualTo(Level.DOWN);
        assertThat(verdict(looks).text()).contains("promote a node");
    }

    @Test
    void an_injected_fault_degrades_the_cluster() {
        var snapshot = ClusterSnapshot.nothing(0).next(Looks.healthy().at(1_000));
        var fault = new State.Fault("1", "cut", "n0", "n1", Map.of(), 900, "n0 does not reach n1");
        var verdict = verdict(snapshot, withFault(fault));
        assertThat(verdict.level()).isEqualTo(Level.DEGRADED);
        assertThat(verdict.text()).contains("n0 does not reach n1");
    }

    @Test
    void a_broken_link_degrades_the_cluster_and_the_relay_is_named() {
        var looks = Looks.healthy().reachesThrough("n1", "n2", "n0").follows("n1", 1);
        assertThat(verdict(looks).text()).startsWith("Degraded: n1 and n2 reach each other only through n0.");
    }

    @Test
    void a_node_that_rejects_clients_degrades_the_cluster_and_its_reason_is_shown() {
        var looks = Looks.healthy().shuts("n2", "no majority").follows("n2", 1);
        assertThat(verdict(looks).text())
                .isEqualTo(
                        "Degraded: n2 rejects clients: no majority. Every broker name has a leader, 3 of 3 in sync.");
    }

    @Test
    void a_verdict_without_a_leader_names_the_injected_faults() {
        var looks =
                new Looks(ClusterMode.RAFT).follows("n0", 2).follows("n1", 2).follows("n2", 2);
        var snapshot = ClusterSnapshot.nothing(0).next(looks.at(1_000));
        var fault = new State.Fault("1", "isolate", "n0", null, Map.of(), 900, "n0 is cut off");
        assertThat(verdict(looks).text()).endsWith("3 of 3 nodes respond, so they are electing one.");
        assertThat(verdict(snapshot, withFault(fault)).text())
                .isEqualTo("Down: no leader for broker-a. 3 of 3 nodes respond, but n0 is cut off.");
    }
}
