// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.topic;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.replication.ReplicationConfig;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.Retention;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A former leader returns in `async` after retention has deleted the point where its log diverged. Its safe end lies
/// past the new leader's start.
final class DivergedReplicaTest {
    private static final String KEPT = "+reserve.time=720";
    /// Three fill a segment.
    private static final String FILLER = "n".repeat(340_000);

    @Test
    void a_diverged_replica_gets_the_older_messages_of_an_ordinary_topic() {
        var pair = new Pair("");
        pair.failOverAfter(24);
        pair.write(pair.leader, "old ", 20);
        var entries = pair.write(pair.leader, "entry ", 7);

        pair.rejoin();

        assertThat(pair.readAfterFailback()).containsAll(entries);
    }

    @Test
    void a_diverged_replica_keeps_the_messages_of_a_recreated_topic() {
        var pair = new Pair(KEPT);
        pair.failOverAfter(24);
        pair.write(pair.leader, "old ", 20);
        var deleted = pair.world.ask(
                pair.leader, pair.world.connect(), RequestCode.DELETE_TOPIC_IN_BROKER, Fields.of("topic", "audit"));
        assertThat(deleted.code()).isZero();

        assertKeptFromNowOn(pair);
    }

    @Test
    void a_diverged_replica_keeps_the_messages_of_a_topic_whose_retention_was_raised() {
        var pair = new Pair("+reserve.time=1");
        pair.failOverAfter(24);
        pair.write(pair.leader, "old ", 20);
        pair.run(3700 * SECOND);

        assertKeptFromNowOn(pair);
    }

    private static void assertKeptFromNowOn(Pair pair) {
        pair.world.createTopic("audit", 1, KEPT);
        var entries = pair.write(pair.leader, "entry ", 7);
        pair.rejoin();
        entries.addAll(pair.write(pair.leader, "later ", 18));

        assertThat(pair.readAfterFailback()).endsWith(entries.toArray(String[]::new));
    }

    /// The leader's log begins at 0, below the replica's or near it, or it ends below the replica's last kept message.
    @ParameterizedTest
    @CsvSource({"24, 7", "30, 20", "24, 24", "48, 20"})
    void a_diverged_replica_retains_no_message_of_its_lost_history(int lostCount, int newCount) {
        var pair = new Pair(KEPT);
        var entries = pair.write(pair.former, "common ", 1);
        pair.failOverAfter(lostCount);
        entries.addAll(pair.write(pair.leader, "entry ", newCount));

        pair.rejoin();

        assertThat(pair.hasLostMessages()).isFalse();
        assertThat(pair.readAfterFailback()).isEqualTo(entries);
    }

    /// The leader's log begins at 0, below the replica's, or near it. The first disk calls store the snapshot
    /// and reset the log; later ones reset the indexes.
    @ParameterizedTest
    @ValueSource(ints = {7, 18, 21})
    @Tag("long")
    void a_power_cut_during_the_install_leaves_no_message_of_the_lost_history(int newCount) {
        for (int call = 1; call <= 32; call *= 2) {
            var pair = new Pair(KEPT);
            pair.failOverAfter(21);
            var entries = pair.write(pair.leader, "entry ", newCount);
            pair.cutPowerInInstall(call);

            pair.rejoin();

            assertThat(pair.hasLostMessages()).as("call %d", call).isFalse();
            assertThat(pair.readAfterFailback()).as("call %d", call).isEqualTo(entries);
        }
    }

    /// Its last kept record is common to both logs, but that record's file covers positions past the divergence.
    @Test
    void a_diverged_replica_gets_kept_messages_at_positions_where_its_lost_history_had_none() {
        var pair = new Pair(KEPT);
        // With this padding, kept files are too large to be merged.
        var padding = " ".repeat(70_000);
        var entries = pair.write(pair.former, "common" + padding, 1);
        pair.world.network.isolate(pair.former.config.self());
        pair.write(pair.former, "logs", "lost ", 24);
        pair.failOverAfter(0);
        for (int i = 0; i < 8; i++) entries.addAll(pair.write(pair.leader, i + padding, 3));

        pair.rejoin();

        assertThat(withoutSpaces(pair.readAfterFailback())).isEqualTo(withoutSpaces(entries));
    }

    private static List<String> withoutSpaces(List<String> entries) {
        return entries.stream().map(entry -> entry.replace(" ", "")).toList();
    }

    private static final class Pair {
        final ConsumerWorld world = ConsumerWorld.configured(ReplicationMode.ASYNC, 2, Pair::shortLog);
        final ConsumerWorld.Node former = world.node(0);
        final ConsumerWorld.Node leader = world.node(1);

        Pair(String auditAttributes) {
            world.createTopic("audit", 1, auditAttributes);
            world.createTopic("logs", 1);
            world.settle();
        }

        /// 5 MiB, and nothing more for a replica that is away.
        private static NodeConfig.Settings shortLog(NodeConfig.Settings settings) {
            var usual = settings.replication();
            var limits = new ReplicationConfig.Limits(
                    usual.limits().inSyncLagBytes(), 0, usual.limits().checkpointBytes());
            return settings.with(new Retention.Limits(Duration.ofHours(10), 5 << 20, 85, 95))
                    .with(new ReplicationConfig(
                            usual.flush(), usual.pace(), usual.shipping(), limits, usual.elections()));
        }

        void run(long nanos) {
            world.world.runFor(nanos);
        }

        List<String> write(ConsumerWorld.Node node, String name, int count) {
            return write(node, "audit", name, count);
        }

        /// Also waits for checkpoints and retention.
        List<String> write(ConsumerWorld.Node node, String topic, String name, int count) {
            var line = world.connect();
            var entries = new ArrayList<String>();
            for (int i = 0; i < count; i++) {
                entries.add(name + i);
                world.postSend(node, line, topic, 0, entries.getLast(), "");
                world.postSend(node, line, "logs", 0, FILLER, "");
                run(SECOND / 10);
            }
            run(100 * SECOND);
            return entries;
        }

        void failOverAfter(int lostCount) {
            world.network.isolate(former.config.self());
            write(former, "lost ", lostCount);
            former.kill();
            leader.broker().promote(ConsumerWorld.SHARD, true, _ -> {});
            run(20 * SECOND);
        }

        void cutPowerInInstall(int call) {
            former.start();
            world.network.healAll();
            assertThat(world.world.runUntil(this::isSnapshotSent, 10 * SECOND)).isTrue();
            former.machine().disk().faults().crashAtCall(call, former::cutPower);
            assertThat(world.world.runUntil(() -> !former.machine().isUp(), 10 * SECOND))
                    .isTrue();
        }

        void rejoin() {
            world.network.healAll();
            former.start();
            run(10 * SECOND);
            assertThat(isSnapshotSent()).isTrue();
        }

        private boolean isSnapshotSent() {
            return leader.machine().meter().count(ReplicationMetric.SEEDS_SENT) > 0;
        }

        boolean hasLostMessages() {
            var kept = former.machine().disk().directory("group-0").directory("kept");
            return kept.names().stream()
                    .anyMatch(name -> new String(kept.bytes(name), StandardCharsets.ISO_8859_1).contains("lost "));
        }

        List<String> readAfterFailback() {
            former.broker().promote(ConsumerWorld.SHARD, false, _ -> {});
            run(5 * SECOND);
            assertThat(former.leads()).as("leads again").isTrue();
            var line = world.connect();
            var found = new ArrayList<String>();
            for (long offset = 0; ; ) {
                var pull = ConsumerWorld.pull("readers", "audit", 0, offset, 4, 0, "*", 1);
                var answer = world.ask(former, line, RequestCode.PULL_MESSAGE, pull);
                if (answer.code() == 0) found.addAll(ConsumerWorld.bodies(answer));
                long next = Math.max(
                        ConsumerWorld.number(answer, "nextBeginOffset"), ConsumerWorld.number(answer, "minOffset"));
                if (next <= offset) return found;
                offset = next;
            }
        }
    }
}
