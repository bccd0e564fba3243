// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import static io.trijet.replication.ReplicatedShard.MILLI;
import static io.trijet.replication.ReplicatedShard.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.world.LinkQuality;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Many seeds of everything at once: a lossy, repeating, reordering network, cuts, kills, power cuts,
/// pauses, promotions. While it lasts nothing acknowledged may go; once it is over all must agree and go on.
final class SoakTest {
    private static final int SEEDS = Integer.getInteger("trijet.soak.seeds", 25);
    private static final int FIRST = Integer.getInteger("trijet.soak.first", 1);
    private static final LinkQuality BAD = LinkQuality.PERFECT
            .withDelay(50_000, 500_000)
            .withLoss(0.05)
            .withRepeat(0.05)
            .withReorder(0.1);

    @ParameterizedTest
    @EnumSource(
            value = ReplicationMode.class,
            names = {"ASYNC", "SYNC", "RAFT"})
    @Tag("long")
    void nothing_acknowledged_is_lost_on_a_bad_network(ReplicationMode mode) {
        for (int seed = FIRST; seed < FIRST + SEEDS; seed++) new Run(seed, mode, 3, FlushMode.SYNC).calm();
    }

    @ParameterizedTest
    @EnumSource(
            value = ReplicationMode.class,
            names = {"ASYNC", "SYNC", "RAFT"})
    void members_agree_after_crashes_cuts_and_promotions(ReplicationMode mode) {
        for (int seed = FIRST; seed < FIRST + SEEDS; seed++)
            new Run(1000 + seed, mode, 2 + seed % 3, FlushMode.SYNC).stormy();
    }

    @ParameterizedTest
    @EnumSource(
            value = ReplicationMode.class,
            names = {"ASYNC", "SYNC", "RAFT"})
    void members_agree_also_when_only_written_bytes_count(ReplicationMode mode) {
        for (int seed = FIRST; seed < FIRST + SEEDS / 2; seed++)
            new Run(2000 + seed, mode, 2 + seed % 3, FlushMode.ASYNC).stormy();
    }

    @Test
    void members_agree_after_crashes_and_cuts_while_the_voters_change() {
        for (int seed = FIRST; seed < FIRST + SEEDS; seed++) {
            var cluster = ReplicatedShard.growing(3000 + seed, 1 + 2 * (seed % 2), 5);
            new Run(cluster, true).stormy();
        }
    }

    @Test
    @Tag("long")
    void members_agree_after_they_gave_up_their_copies_and_got_them_again() {
        for (int seed = FIRST; seed < FIRST + SEEDS; seed++) {
            var run = new Run(ReplicatedShard.growing(7000 + seed, 1 + 2 * (seed % 2), 5), true);
            run.movesCopies = true;
            run.stormy();
        }
    }

    /// Each one hears at another time of those that came.
    @Test
    void members_agree_while_some_do_not_know_of_all_others() {
        for (int seed = FIRST; seed < FIRST + SEEDS; seed++) {
            int formedWith = 1 + 2 * (seed % 2);
            var cluster = ReplicatedShard.growing(5000 + seed, formedWith, 5);
            for (var member : cluster.members.subList(0, formedWith)) member.knowsAll = false;
            new Run(cluster, true).stormy();
        }
    }

    /// Its log goes on with the records of a later term, before all others have heard of that term.
    @ParameterizedTest
    @ValueSource(longs = {8269, 10_021})
    void a_former_leader_sends_nothing_of_its_successors_log(long seed) {
        new Run(ReplicatedShard.growing(seed, 1 + 2 * (int) ((seed - 3000) % 2), 5), true).stormy();
    }

    private static final class Run {
        private final ReplicatedShard cluster;
        private final RandomGenerator chance;
        private final boolean losesPower;
        private boolean movesCopies;

        /// What `sync` promises with `flush=async` holds for dying processes, not for machines that lose power.
        Run(long seed, ReplicationMode mode, int size, FlushMode flush) {
            this(
                    new ReplicatedShard(seed, mode, size, flush),
                    flush == FlushMode.SYNC || mode == ReplicationMode.ASYNC);
        }

        Run(ReplicatedShard cluster, boolean losesPower) {
            this.cluster = cluster;
            this.losesPower = losesPower;
            chance = cluster.world.random("soak");
            for (var member : cluster.members) member.keepsSnapshots = true;
        }

        void calm() {
            named(this::live);
        }

        void stormy() {
            named(this::suffer);
        }

        /// A failure names its seed: `-Dtrijet.soak.first=… -Dtrijet.soak.seeds=1` shows it again.
        private void named(Runnable history) {
            try {
                history.run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("world of seed " + cluster.world.seed() + ": " + e.getMessage(), e);
            }
        }

        private void live() {
            cluster.startAll();
            cluster.network.quality(BAD);
            for (int step = 0; step < 100; step++) {
                sendSome();
                cluster.run(chance.nextLong(30 * MILLI));
            }
            settle();
            assertThat(cluster.acked).isNotEmpty();
            for (int i = 0; i < cluster.members.size(); i++) cluster.assertNothingLost(i);
        }

        private void suffer() {
            cluster.startAll();
            cluster.network.quality(BAD);
            for (int step = 0; step < 60; step++) {
                sendSome();
                disturb();
                cluster.run(chance.nextLong(400 * MILLI));
            }
            settle();
            if (cluster.mode != ReplicationMode.ASYNC)
                for (int i = 0; i < cluster.members.size(); i++) cluster.assertNothingLost(i);
        }

        private void sendSome() {
            for (var member : cluster.members)
                if (member.isLeading())
                    for (int i = chance.nextInt(20); i > 0; i--) member.send(8 + chance.nextInt(1000));
        }

        private void disturb() {
            var member = cluster.member(chance.nextInt(cluster.members.size()));
            var other = cluster.member(chance.nextInt(cluster.members.size()));
            switch (chance.nextInt(16)) {
                case 0 -> member.node.kill();
                case 1 -> {
                    if (losesPower) member.node.cutPower();
                    else member.node.kill();
                }
                case 2 -> {
                    if (member != other) cluster.network.cut(member.id(), other.id());
                }
                case 3 -> {
                    if (member != other) cluster.network.cutOneWay(member.id(), other.id());
                }
                case 4, 5 -> cluster.network.healAll();
                case 6 -> member.node.pause();
                case 7 -> member.node.resume();
                case 8, 9 -> {
                    if (!member.isUp()) member.start();
                }
                case 10, 11 -> {
                    if (member.isUp() && !member.node.isPaused() && member.failures.isEmpty()) move(member, other);
                }
                case 12 -> {
                    if (member.isUp() && !member.node.isPaused()) member.checkpoint();
                }
                case 13 -> {
                    if (member.isLeading() && !member.node.isPaused()) {
                        member.checkpoint();
                        member.deleteWhatIsNotNeeded();
                    }
                }
                default -> {
                    if (!member.knowsAll) member.receive(cluster.numbered());
                    else if (cluster.changesVoters()) changeVoters();
                }
            }
        }

        /// To any set but one of two, which a shard does not go to.
        private void changeVoters() {
            var wanted = IntStream.range(0, cluster.members.size())
                    .filter(_ -> chance.nextBoolean())
                    .toArray();
            if (wanted.length == 0 || wanted.length == 2) return;
            cluster.wantVoters(wanted);
            if (movesCopies) cluster.onlyVotersKeepIt = chance.nextInt(3) > 0;
        }

        private void move(ShardMember member, ShardMember other) {
            if (cluster.mode == ReplicationMode.RAFT) member.transfer(other.id());
            else member.promote(false);
        }

        private void settle() {
            cluster.onlyVotersKeepIt = false;
            cluster.network.healAll();
            cluster.network.quality(LinkQuality.PERFECT);
            for (var member : cluster.members) {
                if (member.node.isPaused()) member.node.resume();
                if (!member.knowsAll) member.receive(cluster.numbered());
                cluster.check(member.failures.isEmpty(), member.id() + " failed: " + member.failures);
            }
            cluster.startAll();
            cluster.run(3 * SECOND);
            for (var member : cluster.members)
                cluster.check(member.failures.isEmpty(), member.id() + " failed: " + member.failures);
            int leader = cluster.mode == ReplicationMode.RAFT ? cluster.awaitLeader() : leader();
            if (leader < 0) {
                promoteAny();
                leader = leader();
            }
            if (!cluster.wantedVoters.isEmpty()) {
                cluster.await("the wanted voters", 30 * SECOND, cluster::hasWantedVoters);
                leader = cluster.leader();
            }
            // As every broker does now and then. A member that installed a snapshot has none of its own to send
            // before.
            cluster.member(leader).checkpoint();
            int before = cluster.acked.size();
            cluster.member(leader).send(100);
            cluster.await("a message acknowledged after all is well", () -> cluster.acked.size() > before);
            // A preferred leader may take its group back meanwhile.
            if (cluster.mode == ReplicationMode.RAFT)
                cluster.await("all in sync", () -> cluster.isInSync(cluster.leader()));
            else cluster.awaitInSync(leader);
            cluster.assertSameBytes();
        }

        /// One whose state is not here yet refuses; then another one can.
        private void promoteAny() {
            int first = chance.nextInt(cluster.members.size());
            for (int i = 0; i < cluster.members.size(); i++) {
                var outcome = cluster.promote((first + i) % cluster.members.size(), false);
                if (outcome instanceof PromoteOutcome.Promoted) return;
            }
            throw new AssertionError("nobody can be promoted\n" + cluster.picture());
        }

        private int leader() {
            int found = -1;
            for (int i = 0; i < cluster.members.size(); i++) {
                if (!cluster.member(i).isLeading()) continue;
                cluster.check(found < 0, "two leaders after healing\n" + cluster.picture());
                found = i;
            }
            return found;
        }
    }
}
