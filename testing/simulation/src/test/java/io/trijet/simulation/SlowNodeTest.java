// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Metric;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.simulation.checker.SendOutcome;
import io.trijet.world.LinkQuality;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A slow node gives up its lead, and nobody does where all are alike.
final class SlowNodeTest {
    private static final long LATE = 100 * RunPlan.MILLI;

    private Scene scene = Scene.of(ReplicationMode.RAFT, 3);

    private void slowDisk(int number, long seconds) {
        scene.member(number)
                .machine()
                .disk()
                .faults()
                .slowUntil(scene.world().nanos() + seconds * RunPlan.SECOND, LATE);
    }

    private void delay(int from, int to, long nanos) {
        scene.cluster()
                .network()
                .quality(scene.member(from).id(), scene.member(to).id(), LinkQuality.PERFECT.withDelay(nanos, 0));
    }

    /// No send may fail.
    private void sendFor(long seconds) {
        long end = scene.world().nanos() + seconds * RunPlan.SECOND;
        while (scene.world().nanos() < end) {
            assertThat(scene.sendTo(scene.member(2))).isEqualTo(SendOutcome.OK);
            scene.pass(100);
        }
    }

    private long count(Metric metric) {
        return scene.cluster().members().stream()
                .mapToLong(member -> member.machine().meter().count(metric))
                .sum();
    }

    private List<String> warnings(int number) {
        return scene.member(number).broker().orElseThrow().warnings();
    }

    /// Runs 20 ms of each 100, give or take a little, so that the nodes drift in and out of step.
    private void starve(SimulatedMember member, RandomGenerator chance) {
        member.machine().pause();
        scene.world().after(79 * RunPlan.MILLI + chance.nextLong(2 * RunPlan.MILLI), () -> {
            member.machine().resume();
            scene.world().after(20 * RunPlan.MILLI, () -> starve(member, chance));
        });
    }

    private void starve(int... numbers) {
        for (int number : numbers) starve(scene.member(number), scene.world().random("turns of " + number));
    }

    @ParameterizedTest
    @ValueSource(strings = {"disk", "network", "CPU"})
    void a_slow_leader_transfers_leadership_within_seconds_and_reports_the_cause(String cause) {
        sendFor(3);
        switch (cause) {
            case "disk" -> slowDisk(0, 3_600);
            case "network" -> List.of(1, 2).forEach(to -> delay(0, to, LATE));
            case String _ -> starve(0);
        }
        sendFor(7);

        assertThat(scene.leader()).isNotSameAs(scene.member(0));
        assertThat(warnings(0)).singleElement().asString().contains(cause);
        sendFor(60);
        assertThat(count(ReplicationMetric.JUDGED_SLOW)).isOne();
        assertThat(count(ReplicationMetric.TERMS_OPENED)).isEqualTo(2);
    }

    @Test
    void a_slow_node_leads_again_after_a_backoff_that_doubles_with_each_relapse() {
        for (int rest : List.of(30, 60)) {
            slowDisk(0, 10);
            sendFor(10 + rest);
            assertThat(scene.leads(scene.member(0))).isFalse();
            assertThat(warnings(0)).singleElement().asString().contains("may lead again in");
            sendFor(20);
            assertThat(scene.leads(scene.member(0))).isTrue();
            assertThat(warnings(0)).isEmpty();
        }
    }

    @Test
    void a_node_that_rests_leads_again_when_another_one_becomes_slow() {
        slowDisk(0, 10);
        sendFor(16);
        int next = scene.cluster().members().indexOf(scene.leader());
        slowDisk(next, 3_600);
        sendFor(10);

        assertThat(scene.leader()).isNotSameAs(scene.member(next));
        assertThat(warnings(0)).isEmpty();
    }

    @Test
    void a_short_hiccup_moves_nothing() {
        for (int i = 0; i < 5; i++) {
            slowDisk(0, 2);
            sendFor(6);
        }

        assertThat(count(ReplicationMetric.JUDGED_SLOW)).isZero();
    }

    @Test
    void no_node_is_judged_slow_if_most_disks_are_slow() {
        slowDisk(0, 3_600);
        slowDisk(1, 3_600);
        sendFor(30);

        assertThat(count(ReplicationMetric.JUDGED_SLOW)).isZero();
    }

    @Test
    void a_distant_zone_is_not_slow_until_it_gets_slower() {
        scene = Scene.inZones(3, new ZoneLayout(3, false, false));
        for (var member : scene.cluster().members()) scene.kill(member);
        for (int other : List.of(1, 2)) {
            delay(0, other, LATE / 2);
            delay(other, 0, LATE / 2);
        }
        for (var member : scene.cluster().members()) scene.start(member);
        scene.sendThrough(1);
        sendFor(30);
        assertThat(count(ReplicationMetric.JUDGED_SLOW)).isZero();

        for (int other : List.of(1, 2)) delay(0, other, LATE / 2 + LATE);
        sendFor(7);
        assertThat(warnings(0)).singleElement().asString().contains("network");
    }

    private void allStarveFor(long seconds) {
        starve(0, 1, 2);
        long end = scene.world().nanos() + seconds * RunPlan.SECOND;
        while (scene.world().nanos() < end) {
            scene.sendTo(scene.member(2));
            scene.pass(400);
        }

        assertThat(count(ReplicationMetric.JUDGED_SLOW)).isZero();
        assertThat(count(ReplicationMetric.TERMS_OPENED)).isOne();
    }

    /// Waits for a CPU as long as `waitMillis` says, and then runs for a moment.
    private void compete(SimulatedMember member, LongSupplier waitMillis) {
        member.machine().pause();
        scene.world().after(waitMillis.getAsLong() * RunPlan.MILLI, () -> {
            member.machine().resume();
            scene.world().after(3 * RunPlan.MILLI, () -> compete(member, waitMillis));
        });
    }

    @Test
    void on_a_busy_machine_a_node_that_falls_behind_yields_only_if_that_lasts() {
        var leadersWait = new AtomicLong(17);
        compete(scene.member(0), leadersWait::get);
        compete(scene.member(1), () -> 19);
        compete(scene.member(2), () -> 21);
        for (int i = 0; i < 3; i++) {
            leadersWait.set(17);
            sendFor(10);
            leadersWait.set(230);
            sendFor(10);
        }
        assertThat(count(ReplicationMetric.JUDGED_SLOW)).isZero();

        // Below the 200 ms that a former leader has to respond to a forwarded send.
        leadersWait.set(195);
        sendFor(60);
        assertThat(count(ReplicationMetric.TERMS_OPENED)).isEqualTo(2);
        assertThat(warnings(0)).singleElement().asString().contains("CPU");
    }

    @Test
    void leadership_does_not_move_if_all_nodes_are_equally_starved() {
        allStarveFor(120);
    }

    @Test
    @Tag("long")
    void leadership_does_not_move_during_an_hour_of_equal_starvation() {
        allStarveFor(3_600);
    }
}
