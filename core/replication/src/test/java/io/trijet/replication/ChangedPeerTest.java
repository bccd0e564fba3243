// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import static io.trijet.replication.ReplicatedShard.MILLI;
import static io.trijet.replication.ReplicatedShard.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.world.DiskSnapshot;
import java.io.IOException;
import java.util.ArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A member changes its disk, or leaves, in the middle of an exchange that was planned for its earlier state.
final class ChangedPeerTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_replica_restored_during_a_snapshot_transfer_keeps_its_log(boolean isRestored) throws IOException {
        var cluster = withRetention();
        var member = cluster.member(2);
        long start = member.log().startPosition();
        var copy = DiskSnapshot.of(member.disk());
        send(cluster, 5);
        cluster.member(0).checkpoint();
        member.node.kill();
        member.disk().directory("test").delete("checkpoint");
        interruptSnapshot(cluster, member);
        if (isRestored) copy.restoreTo(member.disk());

        rejoin(cluster, member);

        assertThat(member.log().startPosition()).isEqualTo(start);
    }

    /// With enough missed messages, retention also passes the end of the returning log.
    @ParameterizedTest
    @ValueSource(ints = {0, 150})
    void a_returning_disk_rejects_the_snapshot_meant_for_its_empty_replacement(int missedCount) throws IOException {
        var cluster = withRetention();
        var member = cluster.member(2);
        send(cluster, 50);
        applyRetention(member);
        member.node.kill();
        var original = DiskSnapshot.of(member.disk());
        var directoryId = member.directoryId;
        member.wipe();
        interruptSnapshot(cluster, member);
        original.restoreTo(member.disk());
        member.directoryId = directoryId;
        send(cluster, missedCount);
        if (missedCount > 0) applyRetention(cluster.member(0));

        rejoin(cluster, member);

        assertThat(member.restorations).hasSize(missedCount > 0 ? 1 : 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_snapshot_below_the_log_start_of_a_returning_disk_is_rejected(boolean startsLater) throws IOException {
        var cluster = withRetention();
        var member = cluster.member(2);
        send(cluster, 50);
        var longer = DiskSnapshot.of(member.disk());
        if (startsLater) applyRetention(member);
        member.node.kill();
        var original = DiskSnapshot.of(member.disk());
        longer.restoreTo(member.disk());
        member.disk().directory("test").delete("checkpoint");
        interruptSnapshot(cluster, member);
        original.restoreTo(member.disk());

        rejoin(cluster, member);

        assertThat(member.restorations).hasSize(startsLater ? 0 : 1);
    }

    @ParameterizedTest
    @CsvSource({"ASYNC, true", "SYNC, true", "SYNC, false"})
    void a_promotion_takes_no_log_from_a_disk_that_was_replaced_meanwhile(ReplicationMode mode, boolean isReplaced) {
        var cluster = ReplicatedShard.running(2, mode, 3);
        var promoted = cluster.member(1);
        var donor = cluster.member(2);
        send(cluster, 5);
        promoted.node.kill();
        send(cluster, 2);
        cluster.member(0).node.kill();
        promoted.start();
        cluster.run(5 * SECOND);
        long term = donor.replication().leadership().term();
        var outcome = promoted.promote(false);
        cluster.await("a promise", () -> donor.replication().leadership().term() > term);
        donor.node.pause();
        cluster.run(50 * MILLI);
        donor.node.kill();
        if (isReplaced) donor.wipe();

        donor.start();

        cluster.run(3 * SECOND);
        assertThat(promoted.failures).isEmpty();
        assertThat(promoted.messageIds()).hasSize(isReplaced ? 5 : 7);
        assertThat(outcome.get()).asString().contains(isReplaced ? "the log of n2 has changed" : "Promoted");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_recovery_ignores_the_response_of_a_member_that_has_left(boolean hasLeft) throws IOException {
        var cluster = new ReplicatedShard(3, ReplicationMode.RAFT, 5);
        for (var member : cluster.members) FeatureLevel.begin(member.disk(), FeatureLevel.RECOVERY);
        cluster.startAll();
        cluster.awaitInSync(0);
        cluster.member(3).node.kill();
        cluster.member(4).node.kill();
        cluster.member(2).node.kill();
        cluster.member(2).wipe();
        cluster.member(2).start();
        cluster.run(5 * SECOND);
        var asked = cluster.member(1);
        var outcomes = new ArrayList<RecoveryOutcome>();
        cluster.member(2).node.pause();
        asked.lane().run(() -> asked.replication().recover(RecoveryRequest.PLAN, outcomes::add));
        cluster.run(50 * MILLI);

        if (hasLeft) asked.receive(cluster.numbered(0));
        cluster.member(2).node.resume();

        cluster.await("a plan", () -> !outcomes.isEmpty());
        assertThat(outcomes.getFirst().founder())
                .contains(cluster.member(hasLeft ? 1 : 0).id());
    }

    private static ReplicatedShard withRetention() {
        var cluster = ReplicatedShard.running(1, ReplicationMode.RAFT, 3);
        send(cluster, 50);
        cluster.members.forEach(ChangedPeerTest::applyRetention);
        return cluster;
    }

    private static void applyRetention(ShardMember member) {
        long start = member.log().startPosition();
        member.checkpoint();
        member.deleteWhatIsNotNeeded();
        member.cluster.run(SECOND);
        assertThat(member.log().startPosition()).isGreaterThan(start);
    }

    /// Starts the member, and kills it as soon as the leader begins to send it a snapshot.
    private static void interruptSnapshot(ReplicatedShard cluster, ShardMember member) {
        member.start();
        cluster.await("a snapshot is sent", () -> cluster.member(0).count(ReplicationMetric.SEEDS_SENT) > 0);
        member.node.kill();
        cluster.run(5 * SECOND);
    }

    private static void rejoin(ReplicatedShard cluster, ShardMember member) {
        member.start();
        cluster.run(3 * SECOND);
        assertThat(member.failures).isEmpty();
        cluster.awaitInSync(0);
        cluster.assertSameBytes();
    }

    private static void send(ReplicatedShard cluster, int count) {
        for (int i = 0; i < count; i++) {
            cluster.member(0).send(1000);
            cluster.run(MILLI);
        }
        cluster.run(2 * SECOND);
    }
}
