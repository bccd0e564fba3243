// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.dispatch.route.RequestRouter;
import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.environment.Lane;
import io.trijet.protocol.Frame;
import io.trijet.protocol.HeapBytes;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.RecoveryOutcome;
import io.trijet.replication.RecoveryRequest;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.simulation.checker.Guarantee;
import io.trijet.simulation.checker.SendOutcome;
import io.trijet.storage.Retention;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Survivors without a majority go on after an operator's command. Of three nodes n1 survives.
final class ForcedRecoveryTest {
    private static final String SHARD = SimulatedCluster.SHARD;
    private static final RecoveryRequest KEEP = new RecoveryRequest(false, true, true);

    private static void lose(Scene scene, int... numbers) {
        for (int number : numbers) scene.cutPower(scene.member(number));
        scene.pass(3_000);
    }

    private static void recover(Scene scene, int number, RecoveryRequest request) {
        assertThat(scene.recover(scene.member(number), SHARD, request).verdict())
                .isEqualTo(RecoveryOutcome.Verdict.DONE);
        scene.until(
                "it serves",
                () -> scene.leads(scene.member(number)) && scene.member(number).acceptsClients());
    }

    private static void restore(Scene scene) {
        scene.cluster().network().healAll();
        scene.cluster().members().forEach(scene::start);
        scene.pass(1_000);
        scene.until("all vote again", new RecoveryWatcher(scene.cluster())::isRestored);
        scene.untilEqual();
    }

    private static Set<String> diverged(Scene scene, int number) {
        scene.kill(scene.member(number));
        return LogDump.diverged(scene.member(number));
    }

    private static void send(Scene scene, int number, String... ids) {
        for (var id : ids) assertThat(scene.sendTo(scene.member(number), id, 1)).isEqualTo(SendOutcome.OK);
    }

    /// n1 has a and b, and has gone on with x, y and z. The others run on, and have c and d.
    private static Scene recoveredWrongly() {
        var scene = Scene.of(ReplicationMode.RAFT, 3);
        send(scene, 0, "a", "b");
        scene.untilEqual();
        scene.isolate(scene.member(1));
        send(scene, 0, "c", "d");
        scene.pass(3_000);
        recover(scene, 1, RecoveryRequest.ACCEPT_DATA_LOSS);
        send(scene, 1, "x", "y", "z");
        return scene;
    }

    @Test
    void the_smaller_of_two_zones_recovers_without_loss() {
        var scene = Scene.inZones(3, new ZoneLayout(2, true, false));
        scene.sendAcknowledged(20);
        lose(scene, 0, 2);

        recover(scene, 1, RecoveryRequest.WITHOUT_LOSS);
        scene.sendAcknowledged(5);
        assertThat(scene.member(1).broker().orElseThrow().warnings()).anyMatch(why -> why.contains("only [n1]"));
        restore(scene);

        assertThat(scene.leader().broker().orElseThrow().warnings()).isEmpty();
        scene.isolate(scene.member(1));
        scene.pass(3_000);
        assertThat(scene.send()).as("two zones are needed again").isNotEqualTo(SendOutcome.OK);
        restore(scene);
        scene.judge(Guarantee.ELECTED);
    }

    @Test
    void a_recovery_is_not_performed_while_a_majority_responds_or_if_loss_is_not_accepted() {
        var scene = Scene.of(ReplicationMode.RAFT, 3);
        scene.sendAcknowledged(3);
        lose(scene, 0);
        assertThat(scene.recover(scene.member(1), SHARD, RecoveryRequest.ACCEPT_DATA_LOSS)
                        .verdict())
                .isEqualTo(RecoveryOutcome.Verdict.NEEDLESS);

        lose(scene, 2);
        for (var request :
                List.of(RecoveryRequest.PLAN, RecoveryRequest.WITHOUT_LOSS, new RecoveryRequest(true, true, false))) {
            var plan = scene.recover(scene.member(1), SHARD, request);
            assertThat(plan.verdict()).isEqualTo(RecoveryOutcome.Verdict.POSSIBLE);
            assertThat(plan.mayLose()).isTrue();
            assertThat(plan.generation()).isZero();
            assertThat(plan.replicas())
                    .extracting(RecoveryOutcome.Replica::answers)
                    .containsExactly(false, true, false);
        }
    }

    @Test
    void the_survivor_with_the_longer_log_becomes_the_founder_and_the_other_votes_soon() {
        var scene = Scene.of(ReplicationMode.RAFT, 5);
        scene.isolate(scene.member(3));
        scene.sendAcknowledged(5);
        scene.pass(500);
        lose(scene, 0, 1, 2);
        scene.cluster().network().healAll();
        scene.pass(3_000);

        var behind = scene.recover(scene.member(3), SHARD, RecoveryRequest.ACCEPT_DATA_LOSS);
        assertThat(behind.verdict()).isEqualTo(RecoveryOutcome.Verdict.POSSIBLE);
        assertThat(behind.founder()).contains(scene.member(4).id());
        recover(scene, 4, RecoveryRequest.ACCEPT_DATA_LOSS);

        scene.until(
                "both vote",
                () -> scene.replication(scene.member(4)).voters().now().size() == 2);
        scene.sendThrough(1);
        restore(scene);
        scene.judge(Guarantee.KEPT);
    }

    /// The other survivor may hear the old leader again between its answer and the founding.
    @Test
    void two_survivors_of_the_smaller_zone_cannot_know_that_they_lose_nothing() {
        var scene = Scene.inZones(5, new ZoneLayout(2, true, false));
        scene.sendAcknowledged(5);
        scene.untilEqual();
        lose(scene, 0, 2, 4);

        var plan = scene.recover(scene.member(1), SHARD, RecoveryRequest.WITHOUT_LOSS);
        assertThat(plan.verdict()).isEqualTo(RecoveryOutcome.Verdict.POSSIBLE);
        assertThat(plan.mayLose()).isTrue();

        recover(scene, 1, RecoveryRequest.ACCEPT_DATA_LOSS);
        restore(scene);
        scene.judge(Guarantee.KEPT);
    }

    @Test
    void nodes_with_new_disks_are_no_majority_and_get_their_copies_from_the_survivor() {
        var scene = Scene.of(ReplicationMode.RAFT, 3);
        scene.sendAcknowledged(5);
        scene.untilEqual();
        lose(scene, 0, 2);
        for (int number : List.of(0, 2)) {
            scene.member(number).wipe();
            scene.start(scene.member(number));
        }
        scene.pass(3_000);

        assertThat(scene.recover(scene.member(1), SHARD, RecoveryRequest.ACCEPT_DATA_LOSS)
                        .verdict())
                .isEqualTo(RecoveryOutcome.Verdict.DONE);

        restore(scene);
        scene.judge(Guarantee.KEPT);
    }

    /// Its time-outs have grown, because the others were silent before.
    @Test
    void a_leader_that_has_not_noticed_the_loss_of_its_majority_is_no_reason_to_reject() {
        var scene = Scene.of(ReplicationMode.RAFT, 5);
        scene.sendAcknowledged(1);
        for (int round = 0; round < 6; round++) {
            for (int number = 1; number < 5; number++)
                scene.member(number).machine().pause();
            scene.pass(400L << Math.min(round, 3));
            for (int number = 1; number < 5; number++)
                scene.member(number).machine().resume();
            scene.pass(500);
        }
        scene.sendThrough(1);
        var leader = scene.leader();
        scene.cluster().members().stream()
                .filter(member -> member != leader)
                .skip(1)
                .forEach(scene::kill);
        scene.pass(2_000);
        assertThat(scene.leads(leader)).isTrue();

        assertThat(scene.recover(leader, SHARD, RecoveryRequest.PLAN).verdict())
                .isEqualTo(RecoveryOutcome.Verdict.POSSIBLE);
    }

    @Test
    void a_survivor_without_a_log_is_rejected() {
        var scene = Scene.of(ReplicationMode.RAFT, 3);
        lose(scene, 0, 1, 2);
        scene.member(1).wipe();
        scene.start(scene.member(1));
        scene.pass(3_000);

        var outcome = scene.recover(scene.member(1), SHARD, RecoveryRequest.ACCEPT_DATA_LOSS);

        assertThat(outcome.verdict()).isEqualTo(RecoveryOutcome.Verdict.REFUSED);
        assertThat(outcome.why()).contains("restore a backup");
    }

    /// The power fails in each disk call of the founder, and then in the same one of a node that joins.
    @Test
    void an_interrupted_recovery_can_be_repeated_with_the_same_result() {
        for (int call = 0; call < 40; call++) {
            var scene = Scene.of(ReplicationMode.RAFT, 3);
            scene.sendAcknowledged(3);
            scene.untilEqual();
            lose(scene, 0, 2);
            var founder = scene.member(1);
            failPowerAt(founder, call);
            founder.broker().orElseThrow().recover(SHARD, RecoveryRequest.ACCEPT_DATA_LOSS, (_, _) -> {});
            scene.pass(1_000);
            founder.machine().disk().faults().clear();
            scene.start(founder);
            scene.pass(2_000);

            assertThat(scene.recover(founder, SHARD, RecoveryRequest.ACCEPT_DATA_LOSS)
                            .generation())
                    .as("call " + call)
                    .isOne();
            scene.sendThrough(1);
            scene.isolate(scene.member(0));
            scene.start(scene.member(0));
            scene.pass(1_000);
            failPowerAt(scene.member(0), call);
            scene.cluster().network().healAll();
            scene.pass(2_000);
            scene.member(0).machine().disk().faults().clear();
            restore(scene);
            scene.judge(Guarantee.KEPT);
        }
    }

    private static void failPowerAt(SimulatedMember member, int call) {
        member.machine().disk().faults().crashAtCall(call, member.machine()::cutPower);
    }

    @Test
    void a_majority_that_kept_running_rejoins_and_saves_its_messages_as_diverged() {
        var scene = recoveredWrongly();

        restore(scene);

        for (var member : scene.cluster().members())
            assertThat(scene.ids(member)).containsExactly("a", "b", "x", "y", "z");
        assertThat(diverged(scene, 0)).containsExactly("c", "d");
        assertThat(scene.violations()).isEmpty();
    }

    @Test
    void a_rejoining_majority_saves_its_diverged_messages_even_if_the_common_log_is_deleted() {
        var keep = Retention.Limits.DEFAULT.keep();
        var scene = Scene.of(ReplicationMode.RAFT, 3, 7, 8 * 1024, RetentionPlan.byLimits(keep, 32 * 1024, 0));
        scene.isolate(scene.member(1));
        send(scene, 0, "c", "d");
        long theirEnd = scene.replication(scene.member(0)).end();
        lose(scene, 0, 2);
        recover(scene, 1, RecoveryRequest.ACCEPT_DATA_LOSS);
        while (scene.replication(scene.member(1)).start() < theirEnd + 8 * 1024) scene.sendAcknowledged(50);

        restore(scene);

        assertThat(scene.member(0).machine().meter().count(ReplicationMetric.RESEEDED))
                .isOne();
        assertThat(diverged(scene, 0)).containsExactly("c", "d");
    }

    @Test
    void a_snapshot_waits_until_the_connection_closes_that_holds_a_superseded_message() {
        var keep = Retention.Limits.DEFAULT.keep();
        var scene = Scene.of(ReplicationMode.RAFT, 3, 7, 256 * 1024, RetentionPlan.byLimits(keep, 512 * 1024, 0));
        var large = "c".repeat(10_000);
        scene.isolate(scene.member(1));
        send(scene, 0, large);
        var stalled = new StalledConnection();
        var fields = SimulatedConsumer.pull(
                SimulatedConsumer.queueFields("group", Scene.QUEUE), 0, 1, PullSysFlag.SUBSCRIPTION, 0);
        var pull = RequestRouter.requestFrame(RequestCode.PULL_MESSAGE, fields, Response.NO_BODY);
        scene.member(0).broker().orElseThrow().handle(pull, stalled);
        scene.pass(3_000);
        recover(scene, 1, RecoveryRequest.ACCEPT_DATA_LOSS);
        while (scene.replication(scene.member(1)).start() == 0) {
            send(scene, 1, scene.nextId() + "x".repeat(10_000));
            scene.pass(1_000);
        }
        scene.cluster().network().healAll();
        scene.pass(20_000);

        var meter = scene.member(0).machine().meter();
        assertThat(meter.count(ReplicationMetric.CUTS_PUT_OFF)).isPositive();
        assertThat(HeapBytes.text(HeapBytes.concat(stalled.queued))).contains(large);
        stalled.close("stalled");
        restore(scene);
        assertThat(meter.count(ReplicationMetric.RESEEDED)).isOne();
        assertThat(meter.count(ReplicationMetric.SEEDS_REFUSED)).isZero();
    }

    private static final class StalledConnection implements Connection {
        List<MemorySegment> queued = List.of();
        Runnable whenDone = () -> {};

        @Override
        public Address remote() {
            return new Address("10.0.1.1", 1);
        }

        @Override
        public void push(MemorySegment bytes) {}

        @Override
        public void push(MemorySegment head, List<MemorySegment> body, Runnable whenDone) {
            queued = body;
            this.whenDone = whenDone;
        }

        @Override
        public void close(String why) {
            whenDone.run();
        }

        @Override
        public void onClosed(Lane lane, Runnable whenClosed) {}
    }

    @Test
    void a_node_whose_disk_is_too_full_to_join_stops_serving_until_it_has_room() {
        var scene = recoveredWrongly();
        for (int number : List.of(0, 2)) scene.member(number).machine().disk().limitFreeSpace(0);

        scene.cluster().network().healAll();
        scene.pass(3_000);

        assertThat(scene.replication(scene.member(0)).trouble()).contains("free some space");
        assertThat(List.of(0, 2)).noneMatch(number -> scene.leads(scene.member(number)));
        for (int number : List.of(0, 2)) scene.member(number).machine().disk().restoreFreeSpace();
        restore(scene);
        assertThat(scene.ids(scene.member(0))).containsExactly("a", "b", "x", "y", "z");
    }

    private static Frame pull(Scene scene, SimulatedClient consumer, int number, long offset) {
        var fields = SimulatedConsumer.pull(
                SimulatedConsumer.queueFields("group", Scene.QUEUE), offset, 1, PullSysFlag.SUBSCRIPTION, 0);
        return scene.answer(consumer, scene.member(number), RequestCode.PULL_MESSAGE, fields);
    }

    private static int commit(Scene scene, SimulatedClient consumer, long offset) {
        var fields = SimulatedConsumer.queueFields("group", Scene.QUEUE)
                .add("commitOffset", offset)
                .build();
        return scene.answer(consumer, scene.leader(), RequestCode.UPDATE_CONSUMER_OFFSET, fields)
                .code();
    }

    /// It has read a to d, and has no offset at the broker, as if it were broadcasting.
    @Test
    @Tag("long")
    void a_consumer_that_is_ahead_of_the_surviving_log_is_moved_back_at_every_node() {
        var scene = recoveredWrongly();
        scene.pass(20 * 60_000);
        restore(scene);
        var ahead = scene.caller("ahead");

        for (int number = 0; number < 3; number++) {
            var answer = pull(scene, ahead, number, 4);
            assertThat(answer.code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
            assertThat(SimulatedConsumer.number(answer, "nextBeginOffset")).isEqualTo(2);
        }
        assertThat(commit(scene, ahead, 4)).isEqualTo(ResponseCode.SYSTEM_ERROR);
        int leader = scene.cluster().members().indexOf(scene.leader());
        for (long offset = 2; offset < 4; offset++)
            assertThat(pull(scene, ahead, leader, offset).code()).isEqualTo(ResponseCode.SUCCESS);
        assertThat(commit(scene, ahead, 3)).isEqualTo(ResponseCode.SUCCESS);
        var other = scene.caller("other");
        assertThat(SimulatedConsumer.number(pull(scene, other, leader, 4), "nextBeginOffset"))
                .as("the committed offset")
                .isEqualTo(3);

        scene.pass(16 * 60_000);
        assertThat(pull(scene, other, leader, 4).code())
                .as("long after all voters are back")
                .isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
    }

    @Test
    void a_survivor_that_missed_a_zone_relax_admits_that_it_cannot_know_and_validates_offsets() {
        var scene = Scene.inZones(3, new ZoneLayout(2, true, false));
        send(scene, 0, "a", "b");
        scene.untilEqual();
        scene.isolate(scene.member(1));
        ZonesTest.relax(scene, 0, true);
        send(scene, 0, "c", "d");
        lose(scene, 0, 2);

        var plan = scene.recover(scene.member(1), SHARD, RecoveryRequest.PLAN);
        assertThat(plan.loss()).isEqualTo(RecoveryOutcome.Loss.IF_ZONES_RELAXED);
        assertThat(plan.why()).contains("cannot know").doesNotContain("nothing is lost");
        recover(scene, 1, RecoveryRequest.WITHOUT_LOSS);
        send(scene, 1, "x", "y", "z");
        assertThat(SimulatedConsumer.number(pull(scene, scene.caller("ahead"), 1, 4), "nextBeginOffset"))
                .isEqualTo(2);
    }

    @Test
    void a_survivor_demands_that_loss_is_accepted_if_another_node_last_reported_a_relaxed_rule() {
        for (boolean staysRelaxed : List.of(true, false)) {
            var scene = Scene.inZones(3, new ZoneLayout(2, true, false));
            scene.sendAcknowledged(2);
            ZonesTest.relax(scene, 0, true);
            ZonesTest.relax(scene, 0, staysRelaxed);
            lose(scene, 0, 2);

            assertThat(scene.recover(scene.member(1), SHARD, RecoveryRequest.PLAN)
                            .mayLose())
                    .isEqualTo(staysRelaxed);
        }
    }

    @Test
    void two_rival_recoveries_both_stop_until_an_operator_chooses_one() {
        var scene = Scene.of(ReplicationMode.RAFT, 3);
        send(scene, 0, "a");
        scene.untilEqual();
        scene.isolate(scene.member(1));
        lose(scene, 0);
        for (int number : List.of(1, 2)) recover(scene, number, RecoveryRequest.ACCEPT_DATA_LOSS);
        send(scene, 1, "x");
        send(scene, 2, "y", "z");

        scene.cluster().network().healAll();
        scene.pass(10_000);

        assertThat(scene.cluster().leader()).isEmpty();
        assertThat(scene.replication(scene.member(2)).trouble()).contains("[n1]", "--keep");
        assertThat(scene.recover(scene.member(1), SHARD, RecoveryRequest.ACCEPT_DATA_LOSS)
                        .verdict())
                .isEqualTo(RecoveryOutcome.Verdict.CONTESTED);
        assertThat(scene.recover(scene.member(1), SHARD, KEEP).verdict()).isEqualTo(RecoveryOutcome.Verdict.DONE);
        restore(scene);
        for (var member : scene.cluster().members())
            assertThat(scene.ids(member)).containsExactly("a", "x");
        assertThat(diverged(scene, 2)).containsExactlyInAnyOrder("y", "z");
    }
}
