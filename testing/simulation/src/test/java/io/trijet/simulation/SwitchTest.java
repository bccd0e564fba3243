// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.NodeId;
import io.trijet.replication.PromoteOutcome;
import io.trijet.replication.ReplicationMode;
import io.trijet.simulation.checker.Guarantee;
import io.trijet.simulation.checker.SendOutcome;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Promotions and transfers by an operator.
final class SwitchTest {
    @Test
    void sync_sends_are_not_acknowledged_until_the_slave_is_back() {
        var scene = Scene.of(ReplicationMode.SYNC, 2);
        scene.sendAcknowledged(3);
        scene.kill(scene.member(1));
        for (int i = 0; i < 5; i++) assertThat(scene.send()).isNotEqualTo(SendOutcome.OK);
        assertThat(scene.send()).isEqualTo(SendOutcome.STORED);
        scene.pass(20_000);
        scene.start(scene.member(1));
        scene.until("sends are acknowledged again", () -> scene.send() == SendOutcome.OK);
        scene.untilEqual();
        assertThat(scene.ids(scene.member(1))).hasSizeGreaterThan(9).startsWith("m0", "m1");
        scene.judge(Guarantee.KEPT);
    }

    @Test
    void a_paused_slave_makes_sends_time_out_without_a_false_acknowledgement() {
        var scene = Scene.of(ReplicationMode.SYNC, 2);
        scene.sendAcknowledged(3);
        scene.member(1).machine().pause();
        var first = scene.send();
        assertThat(first).isNotIn(SendOutcome.OK, SendOutcome.FAIL);
        scene.pass(5_000);
        assertThat(scene.send()).isEqualTo(SendOutcome.STORED);
        scene.member(1).machine().resume();
        scene.until("sends are acknowledged again", () -> scene.send() == SendOutcome.OK);
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }

    @Test
    void an_old_master_that_was_cut_off_acknowledges_nothing_after_the_switch_and_its_tail_is_removed() {
        var scene = Scene.of(ReplicationMode.SYNC, 3);
        scene.sendAcknowledged(5);
        var old = scene.member(0);
        scene.isolate(old);
        scene.promoted(scene.member(1));
        assertThat(scene.sendTo(old)).isNotEqualTo(SendOutcome.OK);
        assertThat(scene.sendTo(old)).isNotEqualTo(SendOutcome.OK);
        for (int i = 0; i < 5; i++) assertThat(scene.sendTo(scene.member(1))).isEqualTo(SendOutcome.OK);
        scene.cluster().network().healAll();
        scene.until("the old master follows", () -> !scene.leads(old));
        scene.untilEqual();
        assertThat(scene.ids(old)).isEqualTo(scene.ids(scene.member(1)));
        scene.judge(Guarantee.KEPT);
    }

    @Test
    void a_third_node_is_not_promoted_while_the_old_master_and_its_slave_may_acknowledge_together() {
        var scene = Scene.of(ReplicationMode.SYNC, 3);
        scene.sendAcknowledged(5);
        scene.isolate(scene.member(2));
        scene.pass(3_000);
        assertThat(scene.promote(scene.member(2), false)).isInstanceOf(PromoteOutcome.Rejected.class);
        assertThat(scene.sendTo(scene.member(0))).isEqualTo(SendOutcome.OK);
        scene.cluster().network().healAll();
        scene.until("sends are acknowledged", () -> scene.send() == SendOutcome.OK);
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }

    @Test
    void a_restarted_master_does_not_reuse_the_queue_offsets_of_what_was_not_yet_safe() {
        var scene = Scene.of(ReplicationMode.SYNC, 2);
        scene.sendAcknowledged(3);
        scene.kill(scene.member(1));
        scene.until("the slave is known to be away", () -> scene.send() == SendOutcome.STORED);
        scene.kill(scene.member(0));
        scene.start(scene.member(0));
        scene.start(scene.member(1));
        scene.until("somebody leads", () -> scene.cluster().leader().isPresent());
        scene.until("sends are acknowledged", () -> scene.send() == SendOutcome.OK);
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }

    /// Found by the simulator. Until its term is safe a restarted master cannot know which ends it
    /// told before.
    @Test
    void a_restarted_master_reports_no_queue_end_below_what_it_reported_before() {
        var scene = Scene.of(ReplicationMode.SYNC, 3);
        scene.sendAcknowledged(20);
        assertThat(scene.end()).isEqualTo(20);
        scene.cutPower(scene.member(0));
        scene.start(scene.member(0));
        scene.until("it leads again", () -> scene.cluster().leader().isPresent());
        for (int i = 0; i < 50; i++) {
            assertThat(scene.end()).isIn(-1L, 20L);
            scene.pass(5);
        }
        assertThat(scene.end()).isEqualTo(20);
    }

    @Test
    void a_former_master_that_is_ahead_is_truncated_and_the_new_one_never_rewinds() {
        var scene = Scene.of(ReplicationMode.ASYNC, 2);
        scene.sendAcknowledged(5);
        scene.untilEqual();
        var old = scene.member(0);
        scene.isolate(old);
        for (int i = 0; i < 10; i++) scene.sendTo(old);
        scene.kill(old);
        scene.cluster().network().healAll();
        scene.promoted(scene.member(1));
        scene.sendAcknowledged(3);
        long end = scene.replication(scene.member(1)).end();
        scene.start(old);
        scene.untilEqual();
        assertThat(scene.replication(scene.member(1)).end()).isGreaterThanOrEqualTo(end);
        assertThat(scene.ids(old)).isEqualTo(scene.ids(scene.member(1))).hasSize(8);
        assertThat(scene.replication(old).cutBytes()).isPositive();
        scene.judge(Guarantee.COUNTED);
    }

    @Test
    void a_topic_created_just_before_the_master_died_is_there_after_the_switch() {
        var scene = Scene.of(ReplicationMode.SYNC, 2);
        var setup = new TopicSetup(scene.caller("admin"), "brand-new", 4, List.of("brand-new-group"));
        setup.start();
        scene.until("it is created", setup::isDone);
        scene.kill(scene.member(0));
        scene.promoted(scene.member(1));
        scene.until("the new leader knows it", () -> scene.hasTopic("brand-new"));
        scene.start(scene.member(0));
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }

    @Test
    void progress_and_ends_stay_when_leadership_moves_away_and_back() {
        var scene = Scene.of(ReplicationMode.SYNC, 3);
        scene.sendAcknowledged(10);
        scene.commit(6);
        scene.pass(1_000);
        scene.promoted(scene.member(1));
        assertThat(scene.progress()).isEqualTo(6);
        assertThat(scene.end()).isEqualTo(10);
        scene.until("sends are acknowledged", () -> scene.send() == SendOutcome.OK);
        long end = scene.end();
        scene.commit(9);
        scene.pass(1_000);
        scene.promoted(scene.member(0));
        assertThat(scene.progress()).isEqualTo(9);
        assertThat(scene.end()).isGreaterThanOrEqualTo(end);
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }

    @Test
    void a_send_retried_on_the_new_leader_after_a_lost_response_is_stored_once_or_twice() {
        var scene = Scene.of(ReplicationMode.SYNC, 3);
        scene.sendAcknowledged(3);
        var id = scene.nextId();
        var client = new NodeId("client");
        scene.cluster().network().cutOneWay(scene.member(0).id(), client);
        assertThat(scene.sendTo(scene.member(0), id, 1)).isEqualTo(SendOutcome.UNKNOWN);
        scene.kill(scene.member(0));
        scene.promoted(scene.member(1));
        scene.until("the new leader takes it", () -> scene.sendTo(scene.leader(), id, 2) == SendOutcome.OK);
        assertThat(scene.ids(scene.member(1)).stream().filter(id::equals)).hasSizeBetween(1, 2);
        scene.cluster().network().healAll();
        scene.start(scene.member(0));
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }

    /// A switch while the old master still answers takes over all of its messages.
    @Test
    void a_switch_while_the_master_lives_loses_nothing() {
        var scene = Scene.of(ReplicationMode.ASYNC, 3);
        scene.sendAcknowledged(20);
        scene.promoted(scene.member(2));
        scene.until("sends are acknowledged", () -> scene.send() == SendOutcome.OK);
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }
}
