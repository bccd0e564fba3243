// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import static io.trijet.replication.ReplicatedShard.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.mode.ReplicationFactory;
import io.trijet.replication.state.RunHistory;
import io.trijet.world.DiskSnapshot;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// A member that is started on an older copy of its data directory: a restored backup, a volume that was rolled
/// back.
final class RollbackTest {
    @Test
    void a_member_restored_from_a_backup_does_not_count_towards_a_majority() throws IOException {
        var cluster = ReplicatedShard.running(1, ReplicationMode.RAFT, 3);
        cluster.sendSafely(0, 5);
        cluster.member(1).node.kill();
        var backup = DiskSnapshot.of(cluster.member(1).disk());
        cluster.member(1).start();
        cluster.awaitInSync(0);
        cluster.sendSafely(0, 5);
        confirmWithoutThird(cluster);
        restore(cluster, 1, backup);

        cluster.member(1).start();
        cluster.member(2).start();
        cluster.run(20 * SECOND);
        assertThat(cluster.leader()).isEqualTo(-1);
        assertThat(cluster.member(1).count(ReplicationMetric.OLDER_COPIES)).isEqualTo(1);
        assertThat(cluster.member(1).view().trouble()).contains("as if restored from an older copy");

        cluster.member(0).start();
        int leader = cluster.awaitLeader();
        cluster.awaitInSync(leader);
        for (int i = 0; i < 3; i++) cluster.assertNothingLost(i);
        assertCountsAgain(cluster, 1);
    }

    /// Its process goes on after the snapshot, so its run is the same: what gives it away is how far it had
    /// come.
    @Test
    void a_rolled_back_volume_is_detected_and_does_not_count_towards_a_majority() throws IOException {
        var cluster = ReplicatedShard.running(2, ReplicationMode.RAFT, 3);
        cluster.sendSafely(0, 5);
        var snapshot = DiskSnapshot.of(cluster.member(1).disk());
        cluster.sendSafely(0, 5);
        cluster.run(2 * SECOND);
        confirmWithoutThird(cluster);
        restore(cluster, 1, snapshot);

        cluster.member(1).start();
        cluster.member(2).start();
        cluster.run(20 * SECOND);
        assertThat(cluster.leader()).isEqualTo(-1);

        cluster.member(0).start();
        cluster.awaitInSync(cluster.awaitLeader());
        for (int i = 0; i < 3; i++) cluster.assertNothingLost(i);
        assertCountsAgain(cluster, 1);
    }

    @Test
    void frequent_restarts_during_a_partition_are_not_mistaken_for_a_rollback() {
        var cluster = ReplicatedShard.running(3, ReplicationMode.RAFT, 3);
        cluster.network.isolate(cluster.member(2).id());
        for (int round = 0; round < 5; round++) {
            cluster.sendSafely(cluster.awaitLeader(), 3);
            cluster.member(1).node.cutPower();
            cluster.member(1).start();
        }
        cluster.network.healAll();
        cluster.awaitInSync(cluster.awaitLeader());
        for (var member : cluster.members)
            assertThat(member.count(ReplicationMetric.OLDER_COPIES)).isZero();
    }

    /// Snapshots that were not taken at the same moment: only the last one has forgotten nothing. An operator
    /// who has nothing younger says so.
    @Test
    void a_cluster_restored_from_disk_copies_elects_a_leader_once_the_loss_is_accepted() throws IOException {
        var cluster = ReplicatedShard.running(4, ReplicationMode.RAFT, 3);
        var copies = new DiskSnapshot[3];
        for (int i = 0; i < 3; i++) {
            cluster.sendSafely(0, 5);
            cluster.run(2 * SECOND);
            copies[i] = DiskSnapshot.of(cluster.member(i).disk());
        }
        for (var member : cluster.members) member.node.kill();
        for (int i = 0; i < 3; i++) restore(cluster, i, copies[i]);
        cluster.accountForLoss();
        cluster.startAll();
        cluster.run(10 * SECOND);
        assertThat(cluster.leader()).isEqualTo(-1);

        for (int i = 0; i < 3; i++) {
            cluster.member(i).node.kill();
            assertThat(RunHistory.acceptLoss(cluster.member(i).memory())).isTrue();
        }
        cluster.startAll();
        int leader = cluster.awaitLeader();
        cluster.sendSafely(leader, 3);
        cluster.awaitInSync(leader);
        cluster.assertSameBytes();
        // It was accepted once, not for ever.
        cluster.run(2 * SECOND);
        cluster.member(1).node.kill();
        copies[1].restoreTo(cluster.member(1).disk());
        cluster.member(1).start();
        cluster.await("found again", () -> cluster.member(1).count(ReplicationMetric.OLDER_COPIES) > 0);
    }

    @Test
    void accepting_loss_takes_nothing_from_a_copy_that_was_admitted_before() throws IOException {
        var cluster = ReplicatedShard.running(6, ReplicationMode.RAFT, 3);
        for (int number : new int[] {1, 2}) {
            var backup = DiskSnapshot.of(cluster.member(number).disk());
            cluster.sendSafely(cluster.awaitLeader(), 5);
            cluster.run(2 * SECOND);
            cluster.member(number).node.kill();
            restore(cluster, number, backup);
            cluster.member(number).start();
            cluster.await(
                    "admitted",
                    () -> cluster.member(number).count(ReplicationMetric.OLDER_COPIES) == 1
                            && !cluster.member(number)
                                    .view()
                                    .replicas()
                                    .get(number)
                                    .role()
                                    .equals("learner"));
            cluster.awaitInSync(cluster.awaitLeader());
        }
        for (var member : cluster.members) {
            member.node.kill();
            assertThat(RunHistory.acceptLoss(member.memory())).isTrue();
        }
        cluster.startAll();
        cluster.sendSafely(cluster.awaitLeader(), 3);
        for (int i = 0; i < 3; i++)
            assertThat(cluster.member(i).view().replicas().get(i).role()).isNotEqualTo("learner");
    }

    @Test
    void in_sync_a_restored_replica_is_no_reason_to_promote_without_loss() throws IOException {
        var cluster = ReplicatedShard.running(5, ReplicationMode.SYNC, 3);
        cluster.member(1).node.kill();
        var backup = DiskSnapshot.of(cluster.member(1).disk());
        cluster.member(1).start();
        cluster.awaitInSync(0);
        confirmWithoutThird(cluster);
        restore(cluster, 1, backup);
        cluster.member(1).start();
        cluster.member(2).start();
        cluster.run(SECOND);
        for (int number : new int[] {1, 2})
            assertThat(cluster.promote(number, false)).as("n" + number).isInstanceOf(PromoteOutcome.Rejected.class);

        cluster.member(0).start();
        cluster.run(SECOND);
        assertThat(cluster.promote(0, false)).isInstanceOf(PromoteOutcome.Promoted.class);
        cluster.awaitInSync(0);
        cluster.run(SECOND);
        cluster.member(0).node.kill();
        assertThat(cluster.promote(1, false)).isInstanceOf(PromoteOutcome.Promoted.class);
        cluster.assertNothingLost(1);
    }

    /// The third member is cut off, the other two acknowledge more, and all are killed.
    private static void confirmWithoutThird(ReplicatedShard cluster) {
        cluster.network.isolate(cluster.member(2).id());
        cluster.sendSafely(0, 20);
        for (var member : cluster.members) member.node.kill();
        cluster.network.healAll();
    }

    private static void restore(ReplicatedShard cluster, int number, DiskSnapshot copy) throws IOException {
        copy.restoreTo(cluster.member(number).disk());
    }

    private static void assertCountsAgain(ReplicatedShard cluster, int number) {
        int other = number == 0 ? 2 : 0;
        cluster.await(
                "admitted",
                () -> !cluster.member(number)
                        .view()
                        .replicas()
                        .get(number)
                        .role()
                        .equals("learner"));
        cluster.member(other).node.kill();
        cluster.sendSafely(cluster.awaitLeader(), 3);
        assertThat(cluster.member(number).view().trouble()).isEmpty();
    }

    @Test
    void an_older_copy_whose_loss_is_accepted_before_its_first_start_counts_also_after_a_restart() throws IOException {
        var cluster = ReplicatedShard.running(11, ReplicationMode.RAFT, 3);
        var member = rollBackSecond(cluster);
        assertThat(ReplicationFactory.acceptLoss(member.memory())).isTrue();
        member.start();
        cluster.run(2 * SECOND);
        member.node.kill();
        member.start();

        cluster.member(0).node.kill();
        cluster.sendSafely(cluster.awaitLeader(), 3);
        assertThat(member.count(ReplicationMetric.OLDER_COPIES)).isZero();
    }

    @Test
    void an_older_copy_that_cannot_store_its_new_id_stops_and_is_detected_again() throws IOException {
        var cluster = ReplicatedShard.running(12, ReplicationMode.RAFT, 3);
        var member = rollBackSecond(cluster);
        member.start();
        member.disk().faults().failWrites(name -> name.contains("runs"), 1);
        cluster.await("stopped", () -> !member.failures.isEmpty());

        member.node.kill();
        member.start();
        cluster.awaitInSync(0);
        assertCountsAgain(cluster, 1);
    }

    /// Leaves the second member stopped, on a backup that lacks its last two runs.
    private static ShardMember rollBackSecond(ReplicatedShard cluster) throws IOException {
        var member = cluster.member(1);
        member.node.kill();
        var backup = DiskSnapshot.of(member.disk());
        for (int run = 0; run < 2; run++) {
            member.start();
            cluster.sendSafely(0, 2);
            cluster.run(2 * SECOND);
            member.node.kill();
        }
        restore(cluster, 1, backup);
        return member;
    }
}
