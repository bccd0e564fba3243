// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.topic;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.protocol.RequestCode;
import io.trijet.replication.PromoteOutcome;
import io.trijet.replication.ReplicationConfig;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.Retention;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node that is promoted in `async` and must first take the other one's log, with a topic that is kept longer.
final class KeptPromotionTest {
    private static final String FILLER = "n".repeat(340_000);

    private ConsumerWorld world = copying(200);
    private ConsumerWorld.Node first = world.node(0);
    private ConsumerWorld.Node second = world.node(1);

    private static ConsumerWorld copying(long bytesPerSecond) {
        return ConsumerWorld.configured(ReplicationMode.ASYNC, 2, settings -> shortLog(settings, bytesPerSecond));
    }

    /// 3 MiB, and nothing more for a replica that is away. Kept files are copied slowly.
    private static NodeConfig.Settings shortLog(NodeConfig.Settings settings, long bytesPerSecond) {
        var usual = settings.replication();
        var limits = new ReplicationConfig.Limits(
                usual.limits().inSyncLagBytes(), 0, usual.limits().checkpointBytes());
        var fast = usual.shipping();
        var slow = new ReplicationConfig.Shipping(4096, fast.passBytes(), fast.inFlightBytes(), bytesPerSecond);
        return settings.with(new Retention.Limits(Duration.ofHours(1), 3 << 20, 85, 95))
                .with(new ReplicationConfig(usual.flush(), usual.pace(), slow, limits, usual.elections()));
    }

    private void createTopics() {
        world.createTopic("audit", 1, "+reserve.time=720");
        world.createTopic("logs", 1);
        world.world.runFor(2 * SECOND);
    }

    private void promoteAcceptingLoss(ConsumerWorld.Node node) {
        node.broker().promote(ConsumerWorld.SHARD, true, _ -> {});
        world.world.runFor(20 * SECOND);
    }

    private List<String> write(ConsumerWorld.Node node, String name, int count) {
        var line = world.connect();
        var entries = new ArrayList<String>();
        for (int i = 0; i < count; i++) {
            entries.add(name + i);
            world.postSend(node, line, "audit", 0, entries.getLast(), "");
            world.postSend(node, line, "logs", 0, FILLER, "");
            world.world.runFor(SECOND / 10);
        }
        return entries;
    }

    private List<String> read(ConsumerWorld.Node node) {
        var line = world.connect();
        var found = new ArrayList<String>();
        while (true) {
            var pull = ConsumerWorld.pull("readers", "audit", 0, found.size(), 4, 0, "*", 1);
            var answer = world.ask(node, line, RequestCode.PULL_MESSAGE, pull);
            if (answer.code() != 0) return found;
            found.addAll(ConsumerWorld.bodies(answer));
        }
    }

    /// Both lead for a while, and the second one's log no longer has the place where they parted. Returns what is kept.
    private List<String> diverge(String body, int lostTermCount) {
        createTopics();
        world.network.isolate(first.config.self());
        write(first, "given up ", 16);
        if (lostTermCount > 0) leadAlone(lostTermCount);
        promoteAcceptingLoss(second);
        var entries = write(second, body, 20);
        world.world.runFor(200 * SECOND);
        first.kill();
        second.kill();
        second.start();
        first.start();
        return entries;
    }

    /// The second one learns the last of these terms, so that its own will be higher, but gets no records.
    private void leadAlone(int termCount) {
        world.world.runFor(100 * SECOND);
        for (int i = 0; i < termCount; i++) {
            first.kill();
            first.start();
            first.broker().promote(ConsumerWorld.SHARD, true, _ -> {});
            assertThat(world.world.runUntil(first::leads, 10 * SECOND)).isTrue();
        }
        world.network.healAll();
        var meter = first.machine().meter();
        assertThat(world.world.runUntil(() -> meter.count(ReplicationMetric.SEEDS_SENT) > 0, 10 * SECOND))
                .isTrue();
        second.kill();
        world.network.isolate(first.config.self());
        second.start();
    }

    /// As soon as the two hear each other, before the second one can lead again and send its log by itself.
    private List<PromoteOutcome> promoteTheFirst() {
        var outcomes = new ArrayList<PromoteOutcome>();
        world.network.healAll();
        long deadlineNanos = world.world.nanos() + 10 * SECOND;
        do {
            assertThat(world.world.nanos()).as("still refused: %s", outcomes).isLessThan(deadlineNanos);
            outcomes.clear();
            first.broker().promote(ConsumerWorld.SHARD, false, outcomes::add);
            world.world.runFor(ConsumerWorld.MILLI / 10);
        } while (!outcomes.isEmpty() && outcomes.getFirst() instanceof PromoteOutcome.Rejected);
        return outcomes;
    }

    /// The first one cannot list all terms of its tail, so its log will begin at a checkpoint, past the donor's start.
    @Test
    @Tag("long")
    void a_promoted_replica_gets_the_kept_messages_from_a_node_that_does_not_lead() {
        var entries = diverge("entry ", 512);

        promoteTheFirst();
        world.world.runFor(120 * SECOND);

        assertThat(first.leads()).isTrue();
        assertThat(read(first)).isEqualTo(entries);
    }

    /// A file takes 20 seconds to fetch, and the leader writes one every 10.
    @Test
    void a_replica_becomes_complete_although_kept_files_appear_faster_than_it_fetches_them() {
        createTopics();
        second.kill();
        var body = "e".repeat(1_500);
        var entries = new ArrayList<>(write(first, body, 14));
        world.world.runFor(60 * SECOND);

        second.start();
        for (int round = 0; round < 40; round++) {
            entries.addAll(write(first, body + round, 1));
            world.world.runFor(3 * SECOND);
        }

        assertThat(second.machine().meter().count(ReplicationMetric.KEPT_FILES_TAKEN))
                .isPositive();
        assertThat(second.machine()
                        .disk()
                        .directory("group-0")
                        .directory("kept")
                        .names())
                .doesNotContain("incomplete");
        assertThat(read(second)).isEqualTo(entries);
    }

    /// An interrupted promotion is taken up by the node itself, which tries in rounds. The kept file needs several
    /// pieces, so it arrives long after the log.
    @Test
    void a_promoted_replica_leads_only_once_it_has_the_kept_messages_even_after_a_restart() {
        var entries = diverge("e".repeat(400), 0);
        promoteTheFirst();
        var meter = second.machine().meter();
        world.world.runUntil(() -> meter.count(ReplicationMetric.SEEDS_SENT) > 0, SECOND);
        assertThat(meter.count(ReplicationMetric.SEEDS_SENT)).isPositive();

        first.kill();
        first.start();
        world.world.runFor(120 * SECOND);

        assertThat(first.leads()).isTrue();
        assertThat(read(first)).isEqualTo(entries);
    }

    @Test
    void a_promotion_lasts_as_long_as_kept_messages_arrive() {
        world = copying(4_096);
        first = world.node(0);
        second = world.node(1);
        var entries = diverge("e".repeat(3_000), 0);

        var outcomes = promoteTheFirst();
        world.world.runFor(120 * SECOND);

        assertThat(outcomes).singleElement().isInstanceOf(PromoteOutcome.Promoted.class);
        assertThat(read(first)).isEqualTo(entries);
    }

    @Test
    void a_replica_whose_donor_fails_does_not_take_the_discarded_messages_of_a_former_leader() {
        world = ConsumerWorld.configured(ReplicationMode.ASYNC, 3, settings -> shortLog(settings, 200));
        var former = world.node(0);
        var leader = world.node(1);
        var replica = world.node(2);
        createTopics();
        leader.kill();
        replica.kill();
        write(former, "given up ", 24);
        world.world.runFor(100 * SECOND);
        former.kill();
        leader.start();
        promoteAcceptingLoss(leader);
        var entries = write(leader, "e".repeat(400), 20);
        world.world.runFor(100 * SECOND);
        replica.start();
        world.world.runFor(5 * SECOND);

        leader.kill();
        former.start();
        world.world.runFor(100 * SECOND);
        leader.start();
        world.world.runFor(200 * SECOND);
        leader.kill();
        former.kill();
        promoteAcceptingLoss(replica);

        assertThat(replica.leads()).isTrue();
        assertThat(read(replica)).isEqualTo(entries);
    }

    /// The former leader's file begins below the replica's log, and ends in what was discarded.
    @Test
    void a_replica_takes_no_file_from_a_former_leader_that_diverged_above_the_start_of_its_log() {
        world = ConsumerWorld.configured(ReplicationMode.ASYNC, 3, settings -> shortLog(settings, 200));
        var former = world.node(0);
        var leader = world.node(1);
        var replica = world.node(2);
        createTopics();
        replica.kill();
        var entries = new ArrayList<>(write(former, "e".repeat(400), 20));
        world.world.runFor(100 * SECOND);
        leader.kill();
        write(former, "given up ", 24);
        world.world.runFor(100 * SECOND);
        former.kill();
        leader.start();
        promoteAcceptingLoss(leader);
        replica.start();
        world.world.runFor(5 * SECOND);

        leader.kill();
        former.start();
        world.world.runFor(200 * SECOND);
        former.kill();
        leader.start();
        leader.broker().promote(ConsumerWorld.SHARD, true, _ -> {});
        world.world.runFor(200 * SECOND);
        leader.kill();
        promoteAcceptingLoss(replica);
        fillLog(replica);
        fillLog(replica);
        entries.addAll(write(replica, "later ", 20));
        world.world.runFor(100 * SECOND);

        assertThat(replica.leads()).isTrue();
        assertThat(read(replica)).isEqualTo(entries);
    }

    /// Both logs have a message at the same position, and the last intact file is from before they diverged.
    @Test
    void a_damaged_file_is_not_repaired_with_the_discarded_message_of_a_former_leader() {
        world = ConsumerWorld.configured(ReplicationMode.ASYNC, 3, settings -> shortLog(settings, 0));
        var former = world.node(0);
        var leader = world.node(1);
        var replica = world.node(2);
        createTopics();
        write(former, "e".repeat(100_000), 1);
        fillLog(former);
        leader.kill();
        replica.kill();
        former.kill();
        former.start();
        promoteAcceptingLoss(former);
        write(former, "given up ", 1);
        fillLog(former);
        former.kill();
        leader.start();
        replica.start();
        promoteAcceptingLoss(leader);
        write(leader, "accepted ", 1);
        fillLog(leader);

        leader.kill();
        former.start();
        assertThat(replica.rot("accepted 0")).isTrue();
        assertThat(read(replica)).hasSize(1);
        world.world.runFor(20 * SECOND);
        leader.start();
        world.world.runFor(200 * SECOND);
        leader.kill();
        former.kill();
        promoteAcceptingLoss(replica);

        assertThat(read(replica).stream().skip(1)).containsExactly("accepted 0");
    }

    /// The next leader crashes before it has saved that the starts of the topic and of the log are committed.
    @ParameterizedTest
    @ValueSource(ints = {20, 3_000})
    void a_new_leader_shares_a_topic_whose_start_it_has_not_indexed_yet(int millis) {
        world = ConsumerWorld.configured(ReplicationMode.SYNC, 3, settings -> shortLog(settings, 200));
        var former = world.node(0);
        var leader = world.node(1);
        var replica = world.node(2);
        world.createTopic("audit", 1);
        world.createTopic("logs", 1);
        replica.kill();
        var entries = writeUntilNextDeletion(former);
        world.createTopic("audit", 1, "+reserve.time=720");
        world.world.runFor(SECOND / 2 + millis * ConsumerWorld.MILLI);
        leader.kill();
        world.world.runFor(20 * SECOND);
        replica.start();
        var meter = replica.machine().meter();
        assertThat(world.world.runUntil(() -> meter.count(ReplicationMetric.RESEEDED) > 0, 10 * SECOND))
                .isTrue();
        former.kill();

        leader.start();
        promoteAcceptingLoss(leader);
        former.start();
        world.world.runFor(200 * SECOND);

        assertThat(read(leader)).isEqualTo(entries);
        replica.broker().promote(ConsumerWorld.SHARD, false, _ -> {});
        world.world.runFor(20 * SECOND);
        assertThat(replica.leads()).isTrue();
        assertThat(read(replica)).hasSameSizeAs(entries).isEqualTo(entries);
    }

    /// Returns some messages of `audit`, half a second before the leader moves the log's start past them.
    private List<String> writeUntilNextDeletion(ConsumerWorld.Node leader) {
        for (int i = 0; i < 12; i++) world.send("logs", 0, FILLER);
        var entries = write(leader, "e".repeat(2_000), 5);
        assertThat(world.world.runUntil(() -> leader.count(BrokerMetric.LOG_BYTES_DELETED) > 0, 200 * SECOND))
                .isTrue();
        long nextNanos = world.world.nanos() + leader.config.limits().get(Limit.RETENTION_INTERVAL);
        for (int i = 0; i < 12; i++) world.send("logs", 0, FILLER);
        world.world.runFor(nextNanos - SECOND / 2 - world.world.nanos());
        return entries;
    }

    private void fillLog(ConsumerWorld.Node node) {
        var line = world.connect();
        for (int i = 0; i < 15; i++) {
            world.postSend(node, line, "logs", 0, FILLER, "");
            world.world.runFor(SECOND);
        }
        world.world.runFor(60 * SECOND);
    }
}
