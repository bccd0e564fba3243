// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.ReplicationMode;
import io.trijet.simulation.checker.Guarantee;
import io.trijet.simulation.checker.SendOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Elections while clients send and consume.
final class ElectedTest {
    /// Its followers hear it, and it hears nobody: it steps down, and its clients are told in time.
    @Test
    void a_leader_that_cannot_receive_is_replaced_and_its_clients_get_an_outcome_in_time() {
        var scene = Scene.of(ReplicationMode.RAFT, 3);
        scene.sendAcknowledged(5);
        var deaf = scene.leader();
        for (var other : scene.cluster().members())
            if (other != deaf) scene.cluster().network().cutOneWay(other.id(), deaf.id());
        List<SendOutcome> outcomes = new ArrayList<>();
        for (int i = 0; i < 5; i++) scene.begin(deaf, scene.nextId(), 1, outcomes::add);
        long asked = scene.world().nanos();
        scene.until("its clients know", () -> outcomes.size() == 5);
        assertThat(outcomes).doesNotContain(SendOutcome.OK);
        assertThat(scene.world().nanos() - asked).isLessThanOrEqualTo(SendProtocol.TIMEOUT_NANOS);
        scene.until(
                "another one leads",
                () -> scene.cluster().leader().filter(leader -> leader != deaf).isPresent());
        scene.sendThrough(5);
        scene.cluster().network().healAll();
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }

    /// Half an election timeout to ten of them.
    @ParameterizedTest
    @ValueSource(longs = {400, 1_000, 2_500, 8_000})
    void a_leader_that_wakes_from_a_pause_acknowledges_nothing_falsely_and_reports_no_old_end(long millis) {
        var scene = Scene.of(ReplicationMode.RAFT, 3, millis, 64 * 1024);
        scene.sendAcknowledged(10);
        var paused = scene.leader();
        paused.machine().pause();
        long awake = scene.world().nanos() + millis * RunPlan.MILLI;
        scene.world().at(awake, paused.machine()::resume);
        List<SendOutcome> outcomes = new ArrayList<>();
        for (int i = 0; i < 5; i++) scene.begin(paused, scene.nextId(), 1, outcomes::add);
        while (scene.world().nanos() < awake - 100 * RunPlan.MILLI) {
            if (scene.cluster().leader().isPresent()) scene.send();
            scene.pass(50);
        }
        long acknowledged = scene.history().acknowledged().count();
        List<Long> ends = new ArrayList<>();
        scene.beginEnd(paused, ends::add);
        scene.until("all that waited has an end", () -> outcomes.size() == 5 && ends.size() == 1);
        if (ends.getFirst() >= 0) assertThat(ends.getFirst()).isGreaterThanOrEqualTo(acknowledged);
        scene.sendThrough(5);
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }

    /// The leader last, first, and in between; at once, and after clients had their time to turn to
    /// others.
    @ParameterizedTest
    @CsvSource({"120, 0", "012, 0", "102, 0", "120, 3", "012, 3", "102, 3"})
    void a_rolling_restart_under_load_loses_nothing_and_leaves_no_send_without_an_outcome(
            String order, int lingerSeconds) {
        var scene = Scene.of(ReplicationMode.RAFT, 3);
        scene.sendAcknowledged(5);
        for (int i = 0; i < order.length(); i++) {
            var member = scene.member(order.charAt(i) - '0');
            List<Boolean> left = new ArrayList<>();
            scene.leave(member, Duration.ofSeconds(lingerSeconds), left::add);
            while (left.isEmpty()) scene.sendThrough(1);
            assertThat(left).as("it was drained").containsExactly(true);
            scene.sendThrough(10);
            scene.start(member);
            scene.sendThrough(10);
            scene.untilEqual();
        }
        var there = scene.ids(scene.leader());
        assertThat(scene.history()
                        .sends()
                        .filter(send -> send.outcome() == SendOutcome.UNKNOWN)
                        .filter(send -> there.contains(send.id())))
                .as("one was under way at each of the restarts, at most; the others were turned away")
                .hasSizeLessThanOrEqualTo(3);
        scene.judge(Guarantee.KEPT);
    }

    /// The other one that is there is to lead nothing either.
    @Test
    void a_leader_without_a_successor_refuses_a_graceful_stop_but_obeys_a_forced_one() {
        var scene = Scene.of(ReplicationMode.RAFT, 3);
        scene.sendAcknowledged(5);
        var leader = scene.leader();
        var others = scene.cluster().members().stream()
                .filter(member -> member != leader)
                .toList();
        scene.kill(others.getFirst());
        others.getLast().broker().orElseThrow().stepDown(Duration.ofSeconds(30), _ -> {});
        scene.pass(1_000);
        List<Boolean> left = new ArrayList<>();
        scene.leave(leader, Duration.ofSeconds(3), left::add);
        scene.until("it was refused", () -> !leader.isLeaving());
        assertThat(left).isEmpty();
        scene.sendAcknowledged(5);
        scene.leave(leader, Duration.ZERO, left::add);
        scene.until("it is gone", () -> !left.isEmpty());
        scene.start(leader);
        scene.start(others.getFirst());
        scene.sendThrough(5);
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }

    /// SIGSTOP, then SIGTERM.
    @Test
    void a_paused_node_completes_its_shutdown_when_it_resumes() {
        var scene = Scene.of(ReplicationMode.RAFT, 3);
        scene.sendAcknowledged(5);
        var leader = scene.leader();
        leader.machine().pause();
        List<Boolean> left = new ArrayList<>();
        scene.leave(leader, Duration.ZERO, left::add);
        scene.pass(20_000);
        assertThat(left).isEmpty();
        leader.machine().resume();
        scene.until("it is gone", () -> !left.isEmpty());
        scene.start(leader);
        scene.sendThrough(5);
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }
}
