// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import static io.trijet.replication.ReplicatedShard.MILLI;
import static io.trijet.replication.ReplicatedShard.SECOND;
import static io.trijet.replication.ReplicatedShard.SEGMENT_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Tuning;
import io.trijet.replication.recovery.RangeRepairTest;
import io.trijet.replication.wire.MemberMessage.SnapshotReceived;
import io.trijet.storage.Spool;
import io.trijet.world.LinkQuality;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Snapshots and repairs that are large for the link, the heap or the free disk space of their receiver, n1.
final class LargeTransferTest {
    private static final int STATE_BYTES = 400_000;

    private final ReplicatedShard cluster = ReplicatedShard.running(1, ReplicationMode.SYNC, 3);
    private final ShardMember leader = cluster.member(0);
    private final ShardMember receiver = cluster.member(1);

    LargeTransferTest() {
        receiver.node.tuning(size -> size.equals(Spool.MAX_HEAP_BYTES) ? 4096 : Tuning.STANDARD.get(size));
    }

    /// One chunk takes longer than the retransmission timeout.
    @Test
    void a_snapshot_arrives_over_a_slow_link() {
        leaveBehind();
        limitBandwidth(leader, 12_000);

        receiver.start();

        cluster.await("the snapshot arrives", 60 * SECOND, () -> !receiver.emptyings.isEmpty());
    }

    /// The response dates from just after or just before a restart of the receiver.
    @ParameterizedTest
    @ValueSource(ints = {0, STATE_BYTES - 1})
    void a_snapshot_continues_after_a_late_response(int offset) {
        leaveBehind();
        limitBandwidth(leader, 100_000);
        receiver.start();
        cluster.run(2 * SECOND);
        long term = leader.log().lastPoint().term();

        for (int link = 1; link < 10; link++)
            RangeRepairTest.say(receiver, leader, new SnapshotReceived(term, link, offset));
        cluster.network.quality(receiver.id(), leader.id(), LinkQuality.PERFECT.withLoss(1));
        cluster.run(1_200 * MILLI);
        cluster.network.quality(receiver.id(), leader.id(), LinkQuality.PERFECT);

        cluster.await("the snapshot arrives", 60 * SECOND, () -> !receiver.emptyings.isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_promotion_lasts_as_long_as_its_snapshot_progresses(boolean donorDies) {
        leaveBehind();
        leader.node.kill();
        receiver.start();
        cluster.run(5 * SECOND);
        limitBandwidth(cluster.member(2), 100_000);

        var outcome = receiver.promote(false);
        cluster.run(3 * SECOND);
        assertThat(outcome.get()).isNull();
        if (donorDies) cluster.member(2).node.kill();

        cluster.await("an outcome", () -> outcome.get() != null);
        assertThat(outcome.get()).asString().contains(donorDies ? "no progress" : "Promoted");
    }

    @Test
    void a_snapshot_takes_no_disk_space_unless_all_of_its_copies_fit() {
        leaveBehind();
        receiver.start();
        receiver.disk().limitFreeSpace((1 << 20) + 5 * STATE_BYTES / 2);

        assertThat(cluster.world.runUntil(this::hasSpool, 2 * SECOND)).isFalse();

        receiver.disk().limitFreeSpace((1 << 20) + 7 * STATE_BYTES / 2);
        cluster.awaitInSync(0);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9})
    void a_node_that_crashed_during_an_install_starts_on_a_full_disk(int call) {
        receiver.node.tuning(Tuning.STANDARD);
        leaveBehind();
        receiver.start();
        cluster.await("a snapshot is sent", () -> leader.count(ReplicationMetric.SEEDS_SENT) > 0);
        receiver.disk().faults().crashAtCall(call, receiver.node::cutPower);
        cluster.await("it crashes", () -> !receiver.isUp());
        receiver.disk().limitFreeSpace(0);

        receiver.start();
        cluster.run(SECOND);

        assertThat(receiver.failures).isEmpty();
        receiver.disk().restoreFreeSpace();
        cluster.awaitInSync(0);
        cluster.assertSameBytes();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_large_range_is_collected_on_disk_while_that_has_room(boolean fills) {
        damageRange();
        cluster.await("a part is on disk", this::hasSpool);
        if (fills) {
            receiver.disk().limitFreeSpace(0);
            cluster.run(5 * SECOND);
            assertThat(hasSpool()).isFalse();
            receiver.disk().restoreFreeSpace();
        }

        awaitRepaired();
    }

    @Test
    void a_range_is_repaired_over_slow_links() {
        damageRange();
        limitBandwidth(leader, 8_000);
        limitBandwidth(cluster.member(2), 8_000);

        awaitRepaired();
    }

    private void damageRange() {
        receiver.node.kill();
        receiver.start();
        fill();
        var files = receiver.disk().directory("group-0").directory("log");
        for (int at = 2048; at < SEGMENT_BYTES - 2048; at += 512) files.rot("0".repeat(20), at, 3);
        cluster.await("found", () -> !receiver.log().corruptRanges().isEmpty());
    }

    private void awaitRepaired() {
        cluster.await(
                "repaired", 30 * SECOND, () -> receiver.log().corruptRanges().isEmpty());
        assertThat(receiver.failures).isEmpty();
        assertThat(hasSpool()).isFalse();
        cluster.assertSameBytes();
    }

    private void leaveBehind() {
        receiver.node.kill();
        fill();
        for (var member : cluster.members) {
            if (!member.isUp()) continue;
            member.stateBytes = STATE_BYTES;
            member.checkpoint();
            member.deleteWhatIsNotNeeded();
        }
    }

    private void fill() {
        for (int i = 0; i < 150; i++) leader.send(1000);
        cluster.awaitInSync(0);
    }

    private void limitBandwidth(ShardMember sender, long bytesPerSecond) {
        cluster.network.quality(sender.id(), receiver.id(), LinkQuality.PERFECT.withBandwidth(bytesPerSecond));
    }

    private boolean hasSpool() {
        return receiver.disk().openPaths().stream().anyMatch(path -> path.endsWith("spool"));
    }
}
