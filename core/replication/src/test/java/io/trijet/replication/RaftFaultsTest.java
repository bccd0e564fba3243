// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import static io.trijet.replication.ReplicatedShard.MILLI;
import static io.trijet.replication.ReplicatedShard.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.wire.MemberMessage;
import io.trijet.world.LinkQuality;
import org.junit.jupiter.api.Test;

/// Mode `raft` with bad links, clocks and diverged logs.
final class RaftFaultsTest {
    /// Until the logs are known to be the same, what the leader says to be safe is not what is here.
    @Test
    void a_former_leader_does_not_advance_its_safe_end_before_its_tail_is_truncated() {
        var cluster = ReplicatedShard.running(21, ReplicationMode.RAFT, 3);
        cluster.sendSafely(0, 3);
        var old = cluster.member(0);
        cluster.network.isolate(old.id());
        for (int i = 0; i < 20; i++) old.send(300);
        cluster.await("another leader", 3 * SECOND, () -> cluster.leader() > 0);
        var leader = cluster.member(cluster.leader());
        cluster.sendSafely(cluster.leader(), 10);
        long safe = old.replication().safeEnd();
        cluster.network.heal(old.id(), leader.id());
        cluster.await(
                "it hears of the new term",
                () -> old.replication().leadership().term()
                        == leader.replication().leadership().term());
        var heartbeat = new MemberMessage.Append(
                leader.replication().leadership().term(),
                1_000,
                old.log().lastPoint(),
                leader.log().end(),
                0,
                UnknownDirectoryTest.NOTHING);
        UnknownDirectoryTest.send(leader.node, old, cluster.leader(), UnknownDirectoryTest.fingerprint(), heartbeat);
        cluster.await("its tail is cut", () -> {
            if (!old.truncations.isEmpty()) return true;
            assertThat(old.replication().safeEnd()).isEqualTo(safe);
            return false;
        });
        cluster.network.healAll();
        cluster.awaitInSync(cluster.leader());
        cluster.assertSameBytes();
    }

    @Test
    void a_former_leader_that_diverged_below_the_leaders_log_start_gets_a_snapshot() {
        var cluster = ReplicatedShard.running(22, ReplicationMode.RAFT, 3);
        cluster.sendSafely(0, 3);
        var old = cluster.member(0);
        cluster.network.isolate(old.id());
        for (int i = 0; i < 20; i++) old.send(300);
        cluster.await("another leader", 3 * SECOND, () -> cluster.leader() > 0);
        int leader = cluster.leader();
        for (int i = 0; i < 150; i++) {
            cluster.member(leader).send(1000);
            cluster.run(MILLI);
        }
        cluster.run(300 * MILLI);
        cluster.member(leader).checkpoint();
        cluster.member(leader).deleteWhatIsNotNeeded();
        assertThat(cluster.member(leader).log().startPosition())
                .isGreaterThan(old.log().end());
        cluster.network.healAll();
        cluster.await("in sync", 10 * SECOND, () -> cluster.isInSync(cluster.leader()));
        assertThat(old.count(ReplicationMetric.RESEEDED)).isEqualTo(1);
        assertThat(old.log().startPosition())
                .isEqualTo(cluster.member(leader).log().startPosition());
        cluster.assertSameBytes();
        for (int i = 0; i < 3; i++) cluster.assertNothingLost(i);
    }

    /// What was sent long ago arrives when the log is far behind it.
    @Test
    void a_late_snapshot_message_changes_nothing() {
        var cluster = ReplicatedShard.running(23, ReplicationMode.RAFT, 3);
        cluster.sendSafely(0, 10);
        cluster.awaitInSync(0);
        var follower = cluster.member(1);
        long end = follower.log().end();
        long term = cluster.member(0).replication().leadership().term();
        var late = new MemberMessage.InstallSnapshot(
                term,
                0,
                UnknownDirectoryTest.ORIGIN,
                UnknownDirectoryTest.ORIGIN,
                0,
                0,
                0,
                UnknownDirectoryTest.NOTHING);
        UnknownDirectoryTest.send(cluster.member(0).node, follower, 0, UnknownDirectoryTest.fingerprint(), late);
        cluster.run(10 * MILLI);
        assertThat(follower.emptyings).isEmpty();
        assertThat(follower.log().end()).isEqualTo(end);
        assertThat(follower.count(ReplicationMetric.STALE_LINK)).isPositive();
        cluster.sendSafely(0, 1);
    }

    /// One comparison of histories, one cut, and what is missing, however many records differ.
    @Test
    void a_thousand_diverged_records_cost_one_truncation_and_a_few_round_trips() {
        var cluster = ReplicatedShard.running(24, ReplicationMode.RAFT, 3);
        cluster.sendSafely(0, 3);
        var old = cluster.member(0);
        cluster.network.isolate(old.id());
        for (int i = 0; i < 1_000; i++) old.send(40);
        cluster.await("another leader", 3 * SECOND, () -> cluster.leader() > 0);
        cluster.sendSafely(cluster.leader(), 10);
        var leader = cluster.member(cluster.leader());
        long resent = leader.count(ReplicationMetric.BYTES_RESENT);
        cluster.network.quality(
                LinkQuality.PERFECT.withDelay(30 * MILLI, 1 * MILLI).withRepeat(0.1));
        cluster.network.healAll();
        cluster.await(
                "in sync within ten round trips and a heartbeat",
                700 * MILLI,
                () -> old.log().persistedEnd() == leader.log().end());
        assertThat(old.truncations).hasSize(1);
        assertThat(old.count(ReplicationMetric.CUT_MESSAGES)).isEqualTo(1_000);
        assertThat(leader.count(ReplicationMetric.BYTES_RESENT) - resent).isLessThan(100_000);
    }

    /// Everybody hears two of the other four. Those who do not hear the leader find no majority without
    /// those who do.
    @Test
    void five_members_in_a_ring_keep_their_leader_and_find_another_when_it_dies() {
        var cluster = ReplicatedShard.running(25, ReplicationMode.RAFT, 5);
        cluster.sendSafely(0, 3);
        for (int one = 0; one < 5; one++) {
            int across = (one + 2) % 5;
            cluster.network.cut(cluster.member(one).id(), cluster.member(across).id());
        }
        long term = cluster.member(0).replication().leadership().term();
        cluster.run(20 * SECOND);
        assertThat(cluster.member(0).replication().leadership()).isEqualTo(new Leadership.Leading(term));
        cluster.sendSafely(0, 5);
        // Those who have all of the log hear one other each: no majority, until one link is repaired.
        cluster.member(0).node.kill();
        cluster.run(5 * SECOND);
        assertThat(cluster.leader()).isEqualTo(-1);
        cluster.network.heal(cluster.member(1).id(), cluster.member(4).id());
        cluster.await("another leader", 10 * SECOND, () -> cluster.leader() > 0);
        int next = cluster.leader();
        long nextTerm = cluster.member(next).replication().leadership().term();
        cluster.sendSafely(next, 5);
        cluster.run(20 * SECOND);
        assertThat(cluster.member(next).replication().leadership()).isEqualTo(new Leadership.Leading(nextTerm));
        cluster.network.healAll();
        cluster.awaitInSync(cluster.awaitLeader());
        cluster.assertNothingLost(cluster.leader());
    }

    /// Nothing that counts hangs on a wall clock, and a fifth too fast or too slow is within what is
    /// waited for.
    @Test
    void clocks_that_jump_or_drift_by_a_fifth_change_no_leader() {
        var cluster = ReplicatedShard.drifting(26, ReplicationMode.RAFT, 200_000, -200_000, 0);
        cluster.startAll();
        cluster.awaitInSync(cluster.awaitLeader());
        cluster.run(5 * SECOND);
        int leader = cluster.awaitLeader();
        var leadership = cluster.member(leader).replication().leadership();
        long hour = 3_600_000;
        for (int round = 0; round < 10; round++) {
            cluster.member(round % 3).node.clock().jumpWall(round % 2 == 0 ? hour : -hour);
            cluster.sendSafely(leader, 3);
            cluster.run(SECOND);
        }
        assertThat(cluster.member(leader).replication().leadership()).isEqualTo(leadership);
        cluster.awaitInSync(leader);
        for (int i = 0; i < 3; i++) cluster.assertNothingLost(i);
    }

    @Test
    void a_wiped_member_that_starts_alone_stays_a_learner() {
        var cluster = ReplicatedShard.running(27, ReplicationMode.RAFT, 3);
        cluster.sendSafely(0, 3);
        for (var member : cluster.members) member.node.kill();
        cluster.member(0).wipe();
        cluster.member(0).start();
        cluster.run(10 * SECOND);
        assertThat(cluster.leader()).isEqualTo(-1);
        assertThat(cluster.member(0).log().end()).isZero();
        assertThat(cluster.member(0).view().replicas().getFirst().role()).isEqualTo("learner");
        cluster.startAll();
        cluster.awaitInSync(cluster.awaitLeader());
        cluster.assertNothingLost(0);
    }

    @Test
    void a_follower_goes_on_when_the_same_member_leads_again_in_a_later_term() {
        var cluster = ReplicatedShard.running(28, ReplicationMode.RAFT, 3);
        long term = cluster.member(0).replication().leadership().term();
        cluster.sendSafely(0, 3);
        // It loses its majority and gets it back before anybody else asks for votes: the others were down.
        cluster.member(1).node.kill();
        cluster.member(2).node.kill();
        cluster.await("it steps down", 3 * SECOND, () -> !cluster.member(0).isLeading());
        cluster.startAll();
        cluster.await("it leads again", 10 * SECOND, () -> cluster.leader() == 0);
        assertThat(cluster.member(0).replication().leadership().term()).isGreaterThan(term);
        cluster.sendSafely(0, 3);
        cluster.awaitInSync(0);
        assertThat(cluster.member(1).truncations).isEmpty();
        cluster.assertSameBytes();
    }

    /// Nobody asks a follower, so it takes nothing in until there is room, and stays.
    @Test
    void a_follower_with_a_full_disk_defers_appends_until_it_has_space() {
        var cluster = ReplicatedShard.running(27, ReplicationMode.RAFT, 3);
        var full = cluster.member(2);
        full.disk().limitFreeSpace(0);
        // More than a segment of what comes would have been filled ahead.
        cluster.sendSafely(0, 300);
        assertThat(full.isUp()).isTrue();
        assertThat(full.count(ReplicationMetric.APPENDS_PUT_OFF)).isPositive();
        assertThat(full.log().end()).isLessThan(cluster.member(0).log().end());
        long taken = full.log().end();
        long resent = cluster.member(0).count(ReplicationMetric.BYTES_RESENT);
        cluster.run(3 * SECOND);
        assertThat(full.log().end()).isEqualTo(taken);
        long times = 3 * SECOND / cluster.config.pace().retransmit().toNanos() + 1;
        assertThat(cluster.member(0).count(ReplicationMetric.BYTES_RESENT) - resent)
                .as("at the pace of what is lost, not of what is heard")
                .isLessThanOrEqualTo(times * cluster.config.shipping().inFlightBytes());
        assertThat(cluster.leader()).as("nobody is unseated").isZero();
        full.disk().restoreFreeSpace();
        cluster.awaitInSync(0);
        cluster.assertSameBytes();
        cluster.assertNothingLost(2);
    }

    /// Votes and terms need no room, and the opening of a term finds it in what is filled ahead.
    @Test
    void leaders_are_still_elected_when_every_disk_is_full() {
        var cluster = ReplicatedShard.running(28, ReplicationMode.RAFT, 3);
        cluster.sendSafely(0, 10);
        for (int i = 0; i < 3; i++) cluster.member(i).disk().limitFreeSpace(0);
        for (int round = 0; round < 3; round++) {
            int old = cluster.leader();
            cluster.network.isolate(cluster.member(old).id());
            cluster.await("another leads", 10 * SECOND, () -> cluster.leader() >= 0 && cluster.leader() != old);
            cluster.network.healAll();
            cluster.awaitInSync(cluster.leader());
            cluster.sendSafely(cluster.leader(), 1);
        }
        int last = cluster.leader();
        cluster.member(last).node.kill();
        cluster.await("another leads", 10 * SECOND, () -> cluster.leader() >= 0 && cluster.leader() != last);
        cluster.sendSafely(cluster.leader(), 1);
        for (int i = 0; i < 3; i++) cluster.member(i).disk().restoreFreeSpace();
        cluster.member(last).start();
        cluster.sendSafely(cluster.leader(), 50);
        cluster.awaitInSync(cluster.leader());
        cluster.assertSameBytes();
        for (int i = 0; i < 3; i++) cluster.assertNothingLost(i);
    }

    /// btrfs, ZFS: a vote needs room there.
    @Test
    void members_with_full_copy_on_write_disks_stay_up_and_elect_once_they_have_space() {
        var cluster = ReplicatedShard.running(31, ReplicationMode.RAFT, 3);
        for (int i = 0; i < 3; i++) cluster.member(i).disk().copyOnWrite();
        cluster.sendSafely(0, 10);
        for (int i = 0; i < 3; i++) cluster.member(i).disk().limitFreeSpace(0);
        int old = cluster.leader();
        cluster.network.isolate(cluster.member(old).id());
        cluster.run(10 * SECOND);
        for (int i = 0; i < 3; i++) assertThat(cluster.member(i).isUp()).isTrue();
        assertThat(cluster.leader()).isEqualTo(-1);
        for (int i = 0; i < 3; i++) cluster.member(i).disk().restoreFreeSpace();
        cluster.await("another leads", 10 * SECOND, () -> cluster.leader() >= 0 && cluster.leader() != old);
        cluster.network.healAll();
        cluster.sendSafely(cluster.leader(), 10);
        cluster.awaitInSync(cluster.leader());
        cluster.assertSameBytes();
    }

    @Test
    void a_member_with_a_full_disk_stays_up_and_learns_of_an_admitted_voter() {
        var cluster = ReplicatedShard.running(30, ReplicationMode.RAFT, 3);
        cluster.sendSafely(0, 10);
        var full = cluster.member(1);
        full.disk().limitFreeSpace(0);
        var replaced = cluster.member(2);
        replaced.node.kill();
        replaced.wipe();
        replaced.start();
        cluster.await(
                "its disk is admitted",
                10 * SECOND,
                () -> cluster.member(0).count(ReplicationMetric.MEMBERS_ADMITTED) > 0);
        cluster.run(SECOND);
        assertThat(full.isUp()).isTrue();
        // Only if the one with the full disk knows it to vote.
        cluster.member(0).node.kill();
        cluster.await("another leads", 10 * SECOND, () -> cluster.leader() > 0);
        cluster.sendSafely(cluster.leader(), 1);
    }

    @Test
    void a_truncation_waits_for_disk_space_to_save_the_diverged_tail() {
        var cluster = ReplicatedShard.running(29, ReplicationMode.RAFT, 3);
        cluster.sendSafely(0, 10);
        var old = cluster.member(0);
        cluster.network.isolate(old.id());
        for (int i = 0; i < 20; i++) old.send(300);
        cluster.await("another leads", 3 * SECOND, () -> cluster.leader() > 0);
        int leader = cluster.leader();
        cluster.sendSafely(leader, 10);
        old.disk().limitFreeSpace(0);

        cluster.network.healAll();
        cluster.await("it waits", 5 * SECOND, () -> old.count(ReplicationMetric.CUTS_PUT_OFF) > 0);
        cluster.run(3 * SECOND);
        assertThat(old.isUp()).isTrue();
        assertThat(old.truncations).isEmpty();
        assertThat(cluster.leader()).as("nobody is unseated").isEqualTo(leader);
        cluster.sendSafely(leader, 10);

        old.disk().restoreFreeSpace();
        cluster.awaitInSync(leader);
        assertThat(old.truncations).isNotEmpty();
        cluster.assertSameBytes();
        for (int i = 1; i < 3; i++) cluster.assertNothingLost(i);
    }
}
