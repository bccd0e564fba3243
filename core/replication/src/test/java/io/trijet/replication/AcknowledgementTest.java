// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import static io.trijet.replication.ReplicatedShard.MILLI;
import static io.trijet.replication.ReplicatedShard.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// Acknowledgements: when a producer is told that its message is safe, and when it does not wait for that.
final class AcknowledgementTest {
    @Test
    void a_new_cluster_acknowledges_messages_once_a_second_replica_has_them() {
        var cluster = ReplicatedShard.running(1, ReplicationMode.SYNC, 3);
        cluster.sendSafely(0, 10);
        cluster.awaitInSync(0);
        assertThat(cluster.acked).hasSize(10).allMatch(acked -> acked.copies() >= 2);
        cluster.assertSameBytes();
        for (int i = 0; i < 3; i++) cluster.assertNothingLost(i);
    }

    @Test
    void sync_mode_stores_without_acknowledging_until_a_replica_is_back() {
        var cluster = new ReplicatedShard(2, ReplicationMode.SYNC, 2);
        cluster.member(0).start();
        cluster.run(SECOND);
        var leader = cluster.member(0);
        assertThat(leader.replication().acknowledgement()).isEqualTo(Acknowledgement.STORED_ONLY);
        leader.send(100);
        cluster.run(5 * SECOND);
        assertThat(cluster.acked).isEmpty();
        assertThat(leader.replication().safeEnd()).isZero();

        cluster.member(1).start();
        cluster.await("the stored message safe", SECOND, () -> cluster.acked.size() == 1);
        cluster.await(
                "producers wait again", () -> leader.replication().acknowledgement() == Acknowledgement.WHEN_SAFE);
    }

    @Test
    void a_dead_replica_is_not_waited_for_after_a_second_and_a_restarted_one_is() {
        var cluster = ReplicatedShard.running(3, ReplicationMode.SYNC, 2);
        var leader = cluster.member(0);
        cluster.member(1).node.cutPower();
        long died = cluster.world.nanos();
        leader.send(100);
        cluster.await(
                "stored only", SECOND, () -> leader.replication().acknowledgement() == Acknowledgement.STORED_ONLY);
        assertThat(cluster.world.nanos() - died).isLessThan(SECOND);
        assertThat(cluster.acked).isEmpty();

        cluster.member(1).start();
        cluster.await("safe again", 2 * SECOND, () -> cluster.acked.size() == 1);
        assertThat(leader.acknowledgements)
                .endsWith(Acknowledgement.WHEN_SAFE, Acknowledgement.STORED_ONLY, Acknowledgement.WHEN_SAFE);
    }

    @Test
    void a_replica_that_hangs_does_not_delay_sends_while_another_is_in_sync() {
        var cluster = ReplicatedShard.running(4, ReplicationMode.SYNC, 3);
        cluster.member(1).node.pause();
        for (int i = 0; i < 20; i++) {
            int before = cluster.acked.size();
            cluster.member(0).send(200);
            cluster.await("safe at once", 50 * MILLI, () -> cluster.acked.size() > before);
        }
        cluster.member(1).node.resume();
        cluster.awaitInSync(0);
        cluster.assertSameBytes();
    }

    @Test
    void a_replica_whose_disk_hangs_stops_being_waited_for() {
        var cluster = ReplicatedShard.running(5, ReplicationMode.SYNC, 2);
        var leader = cluster.member(0);
        cluster.member(1).disk().faults().stallUntil(cluster.world.nanos() + 20 * SECOND);
        leader.send(100);
        cluster.run(MILLI * 2_600);
        assertThat(cluster.acked).isEmpty();
        assertThat(leader.replication().acknowledgement()).isEqualTo(Acknowledgement.STORED_ONLY);
        assertThat(leader.count(ReplicationMetric.STALLED_REPLICAS)).isEqualTo(1);
        cluster.member(1).disk().faults().clear();
        cluster.await("safe after all", () -> cluster.acked.size() == 1);
    }

    @Test
    void async_mode_acknowledges_without_a_replica() {
        var cluster = new ReplicatedShard(6, ReplicationMode.ASYNC, 2);
        cluster.member(0).start();
        cluster.run(SECOND);
        assertThat(cluster.member(0).replication().acknowledgement()).isEqualTo(Acknowledgement.WHEN_SAFE);
        cluster.sendSafely(0, 3);
        cluster.member(1).start();
        cluster.awaitInSync(0);
        cluster.assertSameBytes();
    }

    @Test
    void a_follower_serves_below_the_safe_end_and_goes_on_without_its_leader() {
        var cluster = ReplicatedShard.running(7, ReplicationMode.SYNC, 2);
        cluster.sendSafely(0, 5);
        cluster.awaitInSync(0);
        long safeEnd = cluster.member(1).replication().safeEnd();
        cluster.member(0).node.cutPower();
        cluster.run(3 * SECOND);
        assertThat(cluster.member(1).replication().safeEnd()).isEqualTo(safeEnd);
        cluster.member(1).node.kill();
        cluster.member(1).start();
        // What it remembers may be a heartbeat old, never more.
        assertThat(cluster.member(1).replication().safeEnd()).isEqualTo(safeEnd);
        assertThat(cluster.member(1).replication().leadership()).isInstanceOf(Leadership.Following.class);
    }

    @Test
    void an_idle_follower_is_notified_of_the_safe_end_at_once() {
        var cluster = ReplicatedShard.running(13, ReplicationMode.SYNC, 2);
        for (int i = 0; i < 20; i++) {
            cluster.sendSafely(0, 1);
            // Far less than a heartbeat: a leader that dies now leaves a follower that serves what was
            // acknowledged.
            cluster.run(10 * MILLI);
            assertThat(cluster.member(1).replication().safeEnd())
                    .isEqualTo(cluster.member(0).log().end());
        }
        cluster.member(0).node.cutPower();
        cluster.run(3 * SECOND);
        long acknowledged = cluster.acked.getLast().end();
        assertThat(cluster.member(1).replication().safeEnd()).isEqualTo(acknowledged);
    }

    @Test
    void under_constant_traffic_the_safe_end_needs_no_extra_messages() {
        var cluster = ReplicatedShard.running(14, ReplicationMode.SYNC, 2);
        var leader = cluster.member(0);
        long before = leader.count(ReplicationMetric.SAFE_ENDS_TOLD);
        for (int i = 0; i < 200; i++) {
            leader.send(200);
            cluster.run(MILLI / 20);
        }
        // Only where the traffic paused: at its end.
        cluster.awaitInSync(0);
        assertThat(leader.count(ReplicationMetric.SAFE_ENDS_TOLD) - before).isBetween(1L, 5L);
    }

    @Test
    void async_flush_acknowledges_before_the_fsync_and_fsyncs_later() {
        var cluster = new ReplicatedShard(8, ReplicationMode.SYNC, 2, FlushMode.ASYNC);
        cluster.startAll();
        cluster.awaitInSync(0);
        for (var member : cluster.members) member.disk().faults().stallUntil(cluster.world.nanos() + SECOND);
        int before = cluster.acked.size();
        cluster.member(0).send(100);
        cluster.await("acknowledged before it is forced", 50 * MILLI, () -> cluster.acked.size() > before);
        assertThat(cluster.member(0).log().persistedEnd())
                .isLessThan(cluster.member(0).log().end());
        cluster.awaitInSync(0);
    }

    @Test
    void a_leader_with_a_stalled_disk_reports_it_and_acknowledges_nothing() {
        var cluster = ReplicatedShard.running(9, ReplicationMode.ASYNC, 2);
        var leader = cluster.member(0);
        leader.disk().faults().stallUntil(cluster.world.nanos() + 10 * SECOND);
        leader.send(100);
        cluster.run(2_300 * MILLI);
        assertThat(cluster.acked).isEmpty();
        assertThat(leader.troubles).containsExactly("the disk is not completing writes");
        assertThat(leader.view().trouble()).isNotEmpty();
        assertThat(leader.count(ReplicationMetric.DISK_STUCK)).isEqualTo(1);
        cluster.run(300 * MILLI);
        var health = cluster.member(1).detector().health(leader.id());
        assertThat(health.state()).isEqualTo(MemberHealth.State.SUSPECT);
        assertThat(health.reason()).isEqualTo("the disk is not completing writes");

        leader.disk().faults().clear();
        cluster.await("acknowledged once the disk answers", () -> cluster.acked.size() == 1);
        assertThat(leader.troubles).last().isEqualTo("");
    }

    @Test
    void a_failed_fsync_stops_the_member_and_pending_appends_are_not_acknowledged() {
        var cluster = ReplicatedShard.running(10, ReplicationMode.ASYNC, 2);
        var leader = cluster.member(0);
        leader.disk().faults().failFsyncs(name -> name.contains("group-0/log"), 1);
        leader.send(100);
        cluster.run(SECOND);
        assertThat(leader.failures).hasSize(1);
        assertThat(cluster.acked).isEmpty();
    }

    @Test
    void a_drained_leader_has_replicated_its_whole_log_and_is_reported_down_at_once() {
        var cluster = ReplicatedShard.running(11, ReplicationMode.ASYNC, 2);
        var leader = cluster.member(0);
        for (int i = 0; i < 50; i++) leader.send(1000);
        var drained = new boolean[1];
        leader.lane()
                .run(() -> leader.replication().drain(() -> {
                    drained[0] = true;
                    leader.detector().leave();
                }));
        cluster.await("drained", () -> drained[0]);
        assertThat(leader.log().persistedEnd()).isEqualTo(leader.log().end());
        assertThat(cluster.member(1).log().persistedEnd())
                .isEqualTo(leader.log().end());
        cluster.run(10 * MILLI);
        assertThat(cluster.member(1).detector().health(leader.id()).reason()).isEqualTo("left");
        assertThat(cluster.acked).as("nothing becomes safe while draining").isEmpty();
    }

    @Test
    void draining_does_not_wait_for_a_replica_for_ever() {
        var cluster = ReplicatedShard.running(12, ReplicationMode.ASYNC, 2);
        var leader = cluster.member(0);
        cluster.network.cutOneWay(leader.id(), cluster.member(1).id());
        leader.send(100);
        var drained = new boolean[1];
        leader.lane().run(() -> leader.replication().drain(() -> drained[0] = true));
        cluster.await("drained", 2_200 * MILLI, () -> drained[0]);
    }

    @Test
    void a_restarted_leader_learns_the_safe_end_from_its_follower() {
        var cluster = ReplicatedShard.running(8, ReplicationMode.SYNC, 2);
        cluster.run(2 * SECOND);
        cluster.sendSafely(0, 10);
        cluster.awaitInSync(0);
        long safeEnd = cluster.member(1).replication().safeEnd();
        cluster.member(0).node.kill();
        cluster.member(0).start();
        cluster.await("leading again", () -> cluster.member(0).isLeading());
        assertThat(cluster.member(0).replication().safeEnd()).isLessThan(safeEnd);
        // It confirms nothing new.
        cluster.member(1).disk().faults().stallUntil(cluster.world.nanos() + 20 * SECOND);
        cluster.await("known as safe", () -> cluster.member(0).replication().safeEnd() == safeEnd);
    }
}
