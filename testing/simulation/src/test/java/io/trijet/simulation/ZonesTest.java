// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.simulation.checker.Guarantee;
import io.trijet.simulation.checker.SendOutcome;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Three nodes in two zones: n0 and n2 in the larger one, n1 in the smaller.
final class ZonesTest {
    private static final ZoneLayout TWO_ZONES = new ZoneLayout(2, true, false);

    static void relax(Scene scene, int number, boolean isRelaxed) {
        var failures = new ArrayList<Optional<IOException>>();
        scene.member(number).broker().orElseThrow().parts().site().relax(isRelaxed, failures::add);
        scene.until("it is stored", () -> !failures.isEmpty());
        assertThat(failures).containsExactly(Optional.empty());
        scene.pass(500);
    }

    @Test
    void a_majority_in_one_zone_is_not_enough() {
        var scene = Scene.inZones(3, TWO_ZONES);
        scene.sendAcknowledged(3);
        scene.isolate(scene.member(1));

        assertThat(scene.send()).isNotEqualTo(SendOutcome.OK);
        assertThat(scene.end()).isEqualTo(3);
        long written = scene.replication(scene.leader()).end();
        assertThat(scene.send()).isEqualTo(SendOutcome.FAIL);
        scene.pass(1_000);
        assertThat(scene.replication(scene.leader()).end()).isEqualTo(written);

        scene.cluster().network().healAll();
        scene.sendThrough(1);
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }

    @Test
    void acknowledged_messages_are_on_the_disk_of_the_smaller_zone() {
        var scene = Scene.inZones(3, TWO_ZONES);
        scene.member(1).machine().disk().faults().slowUntil(Long.MAX_VALUE, 50 * RunPlan.MILLI);
        scene.sendAcknowledged(20);
        scene.cluster().members().forEach(scene::cutPower);

        assertThat(LogDump.of(scene.member(1), Scene.TOPIC, _ -> 0).of(Scene.QUEUE))
                .hasSize(20);
    }

    @Test
    void the_only_node_of_a_zone_comes_back_with_an_empty_disk() {
        var scene = Scene.inZones(3, TWO_ZONES);
        scene.sendAcknowledged(3);
        scene.kill(scene.member(1));
        scene.member(1).wipe();
        scene.start(scene.member(1));

        scene.sendThrough(1);
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }

    @Test
    void a_relaxed_zone_rule_survives_a_restart() {
        var scene = Scene.inZones(3, TWO_ZONES);
        scene.kill(scene.member(1));
        for (int number : List.of(0, 2)) relax(scene, number, true);
        scene.sendAcknowledged(1);
        for (int number : List.of(0, 2)) {
            scene.cutPower(scene.member(number));
            scene.start(scene.member(number));
        }
        scene.sendThrough(1);
        assertThat(scene.leader().broker().orElseThrow().warnings())
                .anyMatch(warning -> warning.contains("trijet zone enforce"));

        for (int number : List.of(0, 2)) relax(scene, number, false);
        assertThat(scene.send()).isEqualTo(SendOutcome.FAIL);
    }

    @Test
    void a_leader_that_has_never_learned_of_the_other_zone_acknowledges_nothing() {
        var scene = Scene.inZones(3, TWO_ZONES);
        scene.cluster().members().forEach(scene::kill);
        for (int number : List.of(0, 2)) scene.start(scene.member(number));
        scene.pass(5_000);

        assertThat(scene.sendTo(scene.member(0))).isNotEqualTo(SendOutcome.OK);
        for (int number : List.of(0, 2)) relax(scene, number, true);
        scene.sendThrough(1);
    }

    @Test
    void leadership_moves_to_the_preferred_zone_and_returns_there() {
        var scene = Scene.inZones(3, new ZoneLayout(2, false, true));
        scene.until("the preferred zone leads", () -> scene.leads(scene.member(1)));
        long term = scene.replication(scene.member(1)).leadership().term();
        scene.pass(60_000);
        assertThat(scene.replication(scene.leader()).leadership().term()).isEqualTo(term);

        scene.kill(scene.member(1));
        scene.sendThrough(1);
        scene.start(scene.member(1));
        scene.until("it leads again", () -> scene.leads(scene.member(1)));
    }

    @Test
    void the_only_node_of_the_preferred_zone_can_be_drained() {
        var scene = Scene.inZones(3, new ZoneLayout(2, false, true));
        scene.until("the preferred zone leads", () -> scene.leads(scene.member(1)));
        var outcomes = new ArrayList<Boolean>();
        scene.member(1).broker().orElseThrow().stepDown(Duration.ofSeconds(20), outcomes::add);
        scene.until("it has stepped down", () -> !outcomes.isEmpty());

        assertThat(outcomes).containsExactly(true);
    }
}
