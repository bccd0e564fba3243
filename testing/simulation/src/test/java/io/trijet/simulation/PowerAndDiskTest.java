// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.ReplicationMode;
import io.trijet.simulation.checker.Guarantee;
import io.trijet.simulation.checker.SendOutcome;
import io.trijet.world.DiskSnapshot;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Power cuts, and full, failing and hanging disks under load.
final class PowerAndDiskTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void acknowledged_messages_survive_a_power_cut_of_all_machines_under_load(long seed) {
        var scene = Scene.of(ReplicationMode.SYNC, 3, seed, 32 * 1024);
        beginMany(scene, 40);
        scene.pass(2);
        scene.cluster().members().forEach(scene::cutPower);
        scene.pass(100);
        scene.cluster().members().forEach(scene::start);
        scene.until("somebody leads", () -> scene.cluster().leader().isPresent());
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void acknowledged_messages_survive_a_power_cut_of_the_leader_while_a_slave_is_paused(long seed) {
        var scene = Scene.of(ReplicationMode.SYNC, 3, seed, 32 * 1024);
        scene.member(2).machine().pause();
        scene.pass(1_500);
        scene.sendAcknowledged(5);
        beginMany(scene, 10);
        scene.pass(1);
        scene.cutPower(scene.member(0));
        scene.member(2).machine().resume();
        scene.pass(2_000);
        scene.promoted(scene.member(2));
        scene.start(scene.member(0));
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }

    @Test
    void nothing_acknowledged_is_lost_if_a_lagging_slave_and_its_master_restart_together() {
        var scene = Scene.of(ReplicationMode.SYNC, 2);
        scene.sendAcknowledged(3);
        scene.kill(scene.member(1));
        scene.until("the slave is known to be away", () -> scene.send() == SendOutcome.STORED);
        scene.cutPower(scene.member(0));
        scene.start(scene.member(0));
        scene.start(scene.member(1));
        scene.until("somebody leads", () -> scene.cluster().leader().isPresent());
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }

    @Test
    void a_copy_is_restored_to_a_disk_that_was_full() {
        var scene = Scene.of(ReplicationMode.RAFT, 3);
        var member = scene.member(1);
        scene.sendAcknowledged(5);
        var copy = DiskSnapshot.of(member.machine().disk());
        scene.sendAcknowledged(5);
        member.machine().disk().limitFreeSpace(0);
        scene.kill(member);
        member.restore(copy);
        scene.start(member);
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void a_single_node_keeps_what_it_acknowledged_through_a_power_cut_under_load(long seed) {
        var scene = Scene.of(ReplicationMode.SINGLE, 1, seed, 16 * 1024);
        scene.sendAcknowledged(20);
        beginMany(scene, 20);
        scene.pass(1);
        scene.cutPower(scene.member(0));
        scene.start(scene.member(0));
        scene.sendThrough(5);
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }

    @Test
    void a_single_node_does_not_acknowledge_a_send_whose_fsync_fails_and_recovers_after_a_restart() {
        var scene = Scene.of(ReplicationMode.SINGLE, 1);
        scene.sendAcknowledged(5);
        var node = scene.member(0);
        node.expectedExits().deviceFails();
        node.machine().disk().faults().failFsyncs(name -> true, 1);
        assertThat(scene.send()).isEqualTo(SendOutcome.UNKNOWN);
        scene.until(
                "the process has ended and begun again",
                () -> scene.cluster()
                        .leader()
                        .filter(leader -> leader.machine().processes() > 2)
                        .isPresent());
        scene.sendAcknowledged(5);
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }

    @Test
    void a_full_disk_rejects_sends_before_they_are_appended_and_recovers_by_itself() {
        var scene = Scene.of(ReplicationMode.SINGLE, 1);
        scene.sendAcknowledged(5);
        var disk = scene.member(0).machine().disk();
        disk.capacity(64 << 20);
        disk.limitFreeSpace(1 << 20);
        scene.until("sends are refused", () -> scene.send() == SendOutcome.FAIL);
        int processes = scene.member(0).machine().processes();
        assertThat(scene.ids(scene.member(0))).contains("m0", "m4");
        disk.restoreFreeSpace();
        scene.until("sends are taken again", () -> scene.send() == SendOutcome.OK);
        assertThat(scene.member(0).machine().processes()).isEqualTo(processes);
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }

    @Test
    void a_slave_whose_disk_is_full_leaves_and_comes_back_and_nothing_is_lost() {
        var scene = Scene.of(ReplicationMode.SYNC, 3);
        var slave = scene.member(2);
        slave.expectedExits().deviceFails();
        slave.machine().disk().limitFreeSpace(0);
        for (int i = 0; i < 200; i++) scene.send();
        slave.machine().disk().restoreFreeSpace();
        scene.until("sends are acknowledged", () -> scene.send() == SendOutcome.OK);
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }

    @Test
    void a_slave_whose_disk_takes_no_writes_does_not_hold_up_the_others() {
        var scene = Scene.of(ReplicationMode.SYNC, 3);
        var slave = scene.member(1);
        slave.expectedExits().deviceFails();
        slave.machine().disk().faults().failWrites(name -> true, Integer.MAX_VALUE);
        scene.send();
        scene.pass(1_500);
        long started = scene.world().nanos();
        scene.sendAcknowledged(50);
        assertThat(scene.world().nanos() - started).isLessThan(RunPlan.SECOND);
        slave.machine().disk().faults().clear();
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }

    @Test
    void a_leader_whose_disk_hangs_acknowledges_no_new_sends() {
        var scene = Scene.of(ReplicationMode.SYNC, 3);
        scene.sendAcknowledged(5);
        var hung = scene.member(0);
        hung.machine().disk().faults().stallUntil(scene.world().nanos() + 8 * RunPlan.SECOND);
        List<SendOutcome> outcomes = new ArrayList<>();
        for (int i = 0; i < 5; i++) scene.begin(hung, scene.nextId(), 1, outcomes::add);
        scene.until("they were answered or given up", () -> outcomes.size() == 5);
        assertThat(outcomes).doesNotContain(SendOutcome.OK, SendOutcome.FAIL);
        scene.promoted(scene.member(1));
        scene.until("sends are acknowledged", () -> scene.send() == SendOutcome.OK);
        scene.pass(8_000);
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }

    @Test
    void a_slave_whose_disk_hung_for_ten_seconds_catches_up() {
        var scene = Scene.of(ReplicationMode.SYNC, 3);
        scene.member(2).machine().disk().faults().stallUntil(scene.world().nanos() + 10 * RunPlan.SECOND);
        for (int i = 0; i < 20; i++) {
            scene.send();
            scene.pass(200);
        }
        scene.until("the hung slave is out of sync", () -> scene.inSync() == 1);
        scene.sendAcknowledged(20);
        scene.pass(8_000);
        scene.untilEqual();
        assertThat(scene.inSync()).isEqualTo(2);
        scene.judge(Guarantee.KEPT);
    }

    @Test
    void a_leader_whose_disk_hangs_in_writes_loses_its_clients_and_leadership_and_then_follows() {
        var scene = Scene.of(ReplicationMode.RAFT, 3);
        scene.sendThrough(5);
        var hung = scene.leader();
        hung.machine().disk().faults().hangUntil(scene.world().nanos() + 20 * RunPlan.SECOND);
        List<SendOutcome> outcomes = new ArrayList<>();
        scene.begin(hung, scene.nextId(), 1, outcomes::add);
        scene.pass(1_500);
        assertThat(hung.acceptsClients()).isFalse();
        assertThat(hung.hasClients()).isFalse();
        assertThat(outcomes).hasSize(1).doesNotContain(SendOutcome.OK, SendOutcome.FAIL);
        scene.sendThrough(5);
        assertThat(scene.leader()).isNotEqualTo(hung);
        scene.pass(20_000);
        assertThat(hung.acceptsClients()).isTrue();
        scene.sendAcknowledged(5);
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }

    private static void beginMany(Scene scene, int count) {
        for (int i = 0; i < count; i++) scene.begin(scene.leader(), scene.nextId(), 1, _ -> {});
    }
}
