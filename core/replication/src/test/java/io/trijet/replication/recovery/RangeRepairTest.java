// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.recovery;

import static io.trijet.replication.ReplicatedShard.MILLI;
import static io.trijet.replication.ReplicatedShard.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.replication.PromoteOutcome;
import io.trijet.replication.ReplicatedShard;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.ShardMember;
import io.trijet.replication.wire.BigEndianWriter;
import io.trijet.replication.wire.ClusterFingerprint;
import io.trijet.replication.wire.MemberCodec;
import io.trijet.replication.wire.MemberMessage;
import io.trijet.storage.LogPoint;
import io.trijet.storage.StorageMetric;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordLayout;
import io.trijet.world.LinkQuality;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.ValueLayout;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A record that rots on one disk comes back from another one, in its place, and meanwhile its member does not
/// count.
public final class RangeRepairTest {
    private static ReplicatedShard filled(long seed, ReplicationMode mode, int size) {
        var cluster = ReplicatedShard.running(seed, mode, size);
        cluster.sendSafely(0, 100);
        cluster.awaitInSync(0);
        return cluster;
    }

    /// A bit within the payload of the message that was acknowledged as the `number`th.
    public static long rot(ReplicatedShard cluster, int member, int number) {
        long position = cluster.acked.get(number).end() - 100;
        rotAt(cluster, member, position);
        return position;
    }

    private static void rotAt(ReplicatedShard cluster, int member, long position) {
        long start = position - position % ReplicatedShard.SEGMENT_BYTES;
        cluster.member(member)
                .disk()
                .directory("group-0")
                .directory("log")
                .rot(String.format("%020d", start), position - start, 3);
    }

    private static void awaitRepaired(ReplicatedShard cluster, int member, int times) {
        cluster.await(
                "mended",
                () -> cluster.member(member).log().corruptRanges().isEmpty()
                        && cluster.member(member).meter().count(StorageMetric.DAMAGE_REPAIRED) == times);
    }

    @ParameterizedTest
    @EnumSource(
            value = ReplicationMode.class,
            names = {"ASYNC", "SYNC"})
    void a_follower_and_a_leader_repair_what_the_scrubber_finds(ReplicationMode mode) {
        for (int member : new int[] {0, 1}) {
            var cluster = filled(20, mode, 2);
            rot(cluster, member, 17);
            rot(cluster, member, 60);
            awaitRepaired(cluster, member, 2);
            cluster.sendSafely(0, 5);
            cluster.awaitInSync(0);
            cluster.assertSameBytes();
            for (int i = 0; i < 2; i++) cluster.assertNothingLost(i);
            assertThat(cluster.member(member).count(ReplicationMetric.RANGES_FETCHED))
                    .isEqualTo(2);
            assertThat(cluster.member(member).log().damage()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_repair_waits_while_the_disk_is_full(boolean isFoundFirst) {
        var cluster = filled(20, ReplicationMode.SYNC, 2);
        var full = cluster.member(1);
        rot(cluster, 1, 17);
        if (isFoundFirst)
            cluster.await("found", () -> !full.log().corruptRanges().isEmpty());
        full.disk().limitFreeSpace(0);
        cluster.run(10 * SECOND);
        assertThat(full.failures).isEmpty();
        assertThat(full.log().corruptRanges()).hasSize(1);

        full.disk().restoreFreeSpace();
        awaitRepaired(cluster, 1, 1);
        cluster.assertSameBytes();
    }

    @Test
    void damage_found_at_a_start_is_repaired_in_place_without_fetching_the_rest() {
        var cluster = filled(21, ReplicationMode.SYNC, 2);
        cluster.member(1).node.kill();
        // The youngest segment is looked at by every start.
        rot(cluster, 1, 99);
        cluster.member(1).start();
        assertThat(cluster.member(1).log().corruptRanges()).hasSize(1);
        assertThat(cluster.member(1).log().damage()).isEmpty();
        awaitRepaired(cluster, 1, 1);
        cluster.awaitInSync(0);
        cluster.assertSameBytes();
        assertThat(cluster.member(1).truncations).isEmpty();
    }

    @Test
    void a_member_with_damage_does_not_count_and_is_not_promoted() {
        var cluster = filled(22, ReplicationMode.SYNC, 2);
        cluster.member(0).node.kill();
        rot(cluster, 1, 17);
        cluster.await("found", () -> !cluster.member(1).log().corruptRanges().isEmpty());
        var outcome = cluster.promote(1, true);
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        PromoteOutcome.Rejected.class,
                        rejected -> assertThat(rejected.why()).contains("damaged"));
        cluster.member(0).start();
        awaitRepaired(cluster, 1, 1);
        cluster.awaitInSync(0);
        cluster.sendSafely(0, 3);
        cluster.assertSameBytes();
    }

    @Test
    void damage_on_the_leader_is_repaired_while_an_empty_follower_catches_up() {
        var cluster = filled(23, ReplicationMode.SYNC, 3);
        cluster.member(2).node.kill();
        cluster.member(2).wipe();
        rot(cluster, 0, 17);
        cluster.member(2).start();
        awaitRepaired(cluster, 0, 1);
        cluster.awaitInSync(0);
        cluster.assertSameBytes();
        assertThat(cluster.member(2).failures).isEmpty();
    }

    /// Found by the simulator: the range reaches into a tail that nobody else ever had.
    @Test
    void damage_around_the_divergence_point_stops_the_member_and_is_refetched_at_the_next_start() throws IOException {
        var cluster = filled(26, ReplicationMode.SYNC, 2);
        var former = cluster.member(0);
        cluster.network.cut(former.id(), cluster.member(1).id());
        former.send(100);
        cluster.run(100 * MILLI);
        long common = cluster.acked.getLast().end();
        rotAt(cluster, 0, common - 100);
        rotAt(cluster, 0, former.log().end() - 100);
        cluster.await(
                "found",
                () -> former.log().corruptRanges().stream()
                        .anyMatch(corruptRange -> corruptRange.before().position() < common
                                && corruptRange.after().position() > common));
        assertThat(cluster.promote(1, true)).isInstanceOf(PromoteOutcome.Promoted.class);
        cluster.network.healAll();
        cluster.await("ended", () -> !former.failures.isEmpty());
        assertThat(former.failures.getFirst()).hasMessageContaining("diverges from the log of");

        former.node.kill();
        former.start();
        assertThat(former.log().damage()).isPresent();
        cluster.awaitInSync(1);
        cluster.assertSameBytes();
        for (int i = 0; i < 2; i++) cluster.assertNothingLost(i);
    }

    /// Found by the simulator: its followers waited for ever.
    @ParameterizedTest
    @EnumSource(
            value = ReplicationMode.class,
            names = {"ASYNC", "SYNC"})
    void a_leader_with_damage_in_unreplicated_records_advises_a_promotion(ReplicationMode mode) {
        var cluster = filled(29, mode, 3);
        var former = cluster.member(0);
        for (int i = 1; i < 3; i++) cluster.member(i).node.kill();
        for (int i = 0; i < 5; i++) former.send(100);
        cluster.run(100 * MILLI);
        rotAt(cluster, 0, former.log().end() - 100);
        cluster.await("found", () -> !former.log().corruptRanges().isEmpty());
        cluster.run(SECOND);
        assertThat(former.replication().view().trouble()).isEmpty();

        for (int i = 1; i < 3; i++) cluster.member(i).start();
        cluster.await("told", () -> former.replication().view().trouble().contains("'trijet promote NODE'"));
        // In `async`, the damaged records were acknowledged, and consumers may have read them.
        boolean loses = mode == ReplicationMode.ASYNC;
        long lost = loses ? -1 : 0;
        assertThat(cluster.promote(1, false)).isEqualTo(new PromoteOutcome.Promoted(2049, lost, lost));
        assertThat(cluster.member(1).replication().forks()).hasSize(loses ? 1 : 0);
        cluster.awaitInSync(1);
        cluster.assertSameBytes();
        assertThat(former.replication().view().trouble()).isEmpty();
        if (mode == ReplicationMode.SYNC) for (int i = 0; i < 3; i++) cluster.assertNothingLost(i);
    }

    /// The leader cannot read the point at which its followers would continue, so replication never starts.
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void a_leader_with_damage_across_the_end_of_its_followers_logs_advises_a_promotion(int size) {
        var cluster = filled(29, ReplicationMode.SYNC, size);
        var former = cluster.member(0);
        long shared = former.log().end();
        for (int i = 1; i < size; i++) cluster.member(i).node.kill();
        // Enough to displace the first of these records from the log's write buffer.
        for (int i = 0; i < 500; i++) former.send(200);
        cluster.run(100 * MILLI);
        rotAt(cluster, 0, shared - 100);
        rotAt(cluster, 0, shared + 100);
        cluster.await("found", () -> !former.log().corruptRanges().isEmpty());
        assertThat(former.log().corruptRanges())
                .singleElement()
                .matches(range -> range.before().position() < shared
                        && shared < range.after().position());

        for (int i = 1; i < size; i++) cluster.member(i).start();

        cluster.await("advised", () -> former.replication().view().trouble().contains("'trijet promote NODE'"));
        assertThat(cluster.promote(1, false)).isInstanceOf(PromoteOutcome.Promoted.class);
        cluster.await("stopped to refetch its log", () -> !former.failures.isEmpty());
        former.node.kill();
        former.start();
        cluster.awaitInSync(1);
        cluster.assertSameBytes();
        for (int i = 0; i < size; i++) cluster.assertNothingLost(i);
    }

    @Test
    void a_record_that_is_corrupt_on_all_replicas_fails_its_reads_but_not_those_of_its_neighbours() {
        var cluster = filled(24, ReplicationMode.SYNC, 2);
        long position = rot(cluster, 0, 17);
        rotAt(cluster, 1, position);
        cluster.run(10 * SECOND);
        for (int i = 0; i < 2; i++) {
            assertThat(cluster.member(i).log().corruptRanges()).hasSize(1);
            assertThat(cluster.member(i).failures).isEmpty();
            assertThat(cluster.member(i).replication().view().trouble()).isEmpty();
            var member = cluster.member(i);
            assertThatThrownBy(() -> readId(member, cluster.acked.get(17)))
                    .hasCauseInstanceOf(CorruptRecordException.class);
            for (var neighbour : List.of(cluster.acked.get(16), cluster.acked.get(18)))
                assertThat(readId(member, neighbour)).isEqualTo(neighbour.id());
            assertThat(member.meter().count(StorageMetric.DAMAGE_REPAIRED)).isZero();
        }
    }

    /// Reads a message's first bytes as a pull does. They lie before the bit that `rot` flips.
    private static long readId(ShardMember member, ReplicatedShard.Acked message) {
        long record = message.end() - RecordLayout.sizeOf(200);
        try (var view = member.log().read(record, record + RecordLayout.HEADER_BYTES, Long.BYTES)) {
            return view.bytes().get(ValueLayout.JAVA_LONG_UNALIGNED, 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void a_damaged_member_can_be_promoted_only_after_its_repair() {
        var cluster = filled(26, ReplicationMode.SYNC, 3);
        cluster.member(2).node.kill();
        cluster.sendSafely(0, 5);
        cluster.member(0).node.cutPower();
        rot(cluster, 1, 17);
        cluster.await("found", () -> !cluster.member(1).log().corruptRanges().isEmpty());
        assertThat(cluster.promote(1, false)).isInstanceOf(PromoteOutcome.Rejected.class);
        // The one that lags has the damaged record, though not the last ones.
        cluster.member(2).start();
        awaitRepaired(cluster, 1, 1);
        cluster.run(SECOND);
        assertThat(cluster.promote(1, false)).isInstanceOf(PromoteOutcome.Promoted.class);
        cluster.awaitInSync(1);
        cluster.assertNothingLost(1);
        cluster.assertNothingLost(2);
        cluster.member(0).start();
        cluster.awaitInSync(1);
        cluster.assertSameBytes();
    }

    @Test
    void a_member_serves_a_range_only_if_both_end_points_match_its_log() {
        var cluster = filled(27, ReplicationMode.SYNC, 2);
        var giver = cluster.member(0);
        long given = giver.count(ReplicationMetric.RANGE_BYTES_GIVEN);
        long from = cluster.acked.get(3).end();
        long until = cluster.acked.get(5).end();
        var sound = pointAt(giver, from);
        var end = pointAt(giver, until);
        var asks = List.of(
                fetch(new LogPoint(sound.term(), from, sound.chain() + 1), end, 0),
                fetch(sound, new LogPoint(end.term(), until, end.chain() + 1), 0),
                fetch(new LogPoint(sound.term(), from + 8, sound.chain()), end, 0),
                fetch(sound, new LogPoint(end.term(), until - 8, end.chain()), 0),
                fetch(end, sound, 0),
                fetch(sound, end, (int) (until - from)),
                fetch(sound, new LogPoint(end.term(), 1L << 40, end.chain()), 0));
        for (var ask : asks) say(cluster.member(1), giver, ask);
        cluster.run(SECOND);
        assertThat(giver.count(ReplicationMetric.RANGE_BYTES_GIVEN)).isEqualTo(given);
        say(cluster.member(1), giver, fetch(sound, end, 0));
        cluster.run(SECOND);
        assertThat(giver.count(ReplicationMetric.RANGE_BYTES_GIVEN)).isEqualTo(given + until - from);
        assertThat(giver.failures).isEmpty();
    }

    public static void say(ShardMember from, ShardMember to, MemberMessage message) {
        var head = MemberCodec.encode(
                new BigEndianWriter(MemberCodec.MAX_HEAD_BYTES),
                1,
                ClusterFingerprint.of("c1", ReplicatedShard.SHARD),
                message);
        from.node.environment().network().send(to.id(), ReplicatedShard.SHARD, head, MemberCodec.body(message));
    }

    private static MemberMessage fetch(LogPoint from, LogPoint until, int offset) {
        return new MemberMessage.FetchRange(1024, 1, from, until, offset);
    }

    private static LogPoint pointAt(ShardMember member, long position) {
        try {
            return member.log().pointAt(position);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void a_lossy_network_and_a_donor_that_dies_only_cost_time() {
        var cluster = filled(25, ReplicationMode.SYNC, 3);
        cluster.network.quality(
                LinkQuality.PERFECT.withLoss(0.3).withRepeat(0.2).withReorder(0.2));
        for (int number : List.of(5, 17, 40, 41, 80)) rot(cluster, 1, number);
        cluster.run(300 * MILLI);
        cluster.member(2).node.kill();
        cluster.await(
                "mended",
                60 * SECOND,
                () -> cluster.member(1).log().corruptRanges().isEmpty()
                        && cluster.member(1).count(ReplicationMetric.RANGES_FETCHED) > 0);
        cluster.network.quality(LinkQuality.PERFECT);
        cluster.member(2).start();
        cluster.awaitInSync(0);
        cluster.assertSameBytes();
    }

    @Test
    void a_range_that_no_member_has_does_not_block_the_repair_of_later_ones() {
        var cluster = filled(24, ReplicationMode.SYNC, 3);
        cluster.member(2).node.kill();
        for (int i = 0; i < 2; i++) rot(cluster, i, 17);
        rot(cluster, 1, 60);
        cluster.run(10 * SECOND);

        assertThat(readId(cluster.member(1), cluster.acked.get(60)))
                .isEqualTo(cluster.acked.get(60).id());
        assertThat(cluster.member(1).log().corruptRanges()).hasSize(1);
        cluster.member(2).start();
        awaitRepaired(cluster, 1, 2);
    }

    @Test
    void a_repair_asks_the_members_that_the_previous_one_skipped() {
        var cluster = filled(24, ReplicationMode.SYNC, 3);
        // Full disks keep these two from repairing each other.
        for (int i = 0; i < 2; i++) cluster.member(i).disk().limitFreeSpace(0);
        rot(cluster, 0, 17);
        rot(cluster, 1, 60);
        rot(cluster, 2, 17);
        awaitRepaired(cluster, 2, 1);

        rot(cluster, 2, 60);
        var log = cluster.member(2).log();
        cluster.await("found", () -> !log.corruptRanges().isEmpty());
        cluster.await(
                "repaired without a backoff", SECOND, () -> log.corruptRanges().isEmpty());
    }
}
