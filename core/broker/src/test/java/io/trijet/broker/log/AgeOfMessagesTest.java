// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.BrokerMetric;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.Retention;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Deletion of old messages. Segments have a MiB.
final class AgeOfMessagesTest {
    private static final String BODY = "x".repeat(100_000);

    private static ConsumerWorld keeping(ReplicationMode mode, int nodes, Duration age) {
        var limits = new Retention.Limits(age, Long.MAX_VALUE, 85, 95);
        var world = ConsumerWorld.configured(mode, nodes, settings -> settings.with(limits));
        world.createTopic("T", 1);
        for (int i = 0; i < 40; i++) world.send("T", 0, BODY);
        return world;
    }

    private static long deletedBytes(ConsumerWorld world, int nodes) {
        return IntStream.range(0, nodes)
                .mapToLong(number -> world.node(number).count(BrokerMetric.LOG_BYTES_DELETED))
                .min()
                .orElse(0);
    }

    @ParameterizedTest
    @EnumSource(names = {"SINGLE", "RAFT"})
    void old_messages_are_deleted_although_nothing_more_is_sent(ReplicationMode mode) {
        int nodes = mode == ReplicationMode.SINGLE ? 1 : 3;
        var world = keeping(mode, nodes, Duration.ofSeconds(20));
        assertThat(deletedBytes(world, nodes)).isZero();
        world.world.runFor(180 * SECOND);
        assertThat(deletedBytes(world, nodes)).isEqualTo(3 << 20);
    }

    /// The older of the two checkpoints lies in the first segment, and no later write replaces it.
    @ParameterizedTest
    @EnumSource(names = {"SINGLE", "RAFT"})
    void an_idle_log_is_deleted_although_an_early_checkpoint_was_taken(ReplicationMode mode) {
        int nodes = mode == ReplicationMode.SINGLE ? 1 : 3;
        var limits = new Retention.Limits(Duration.ofSeconds(20), Long.MAX_VALUE, 85, 95);
        var world = ConsumerWorld.configured(mode, nodes, settings -> settings.with(limits));
        world.createTopic("T", 1);
        world.world.runFor(7 * SECOND);
        for (int i = 0; i < 40; i++) world.send("T", 0, BODY);

        world.world.runFor(70 * SECOND);

        assertThat(deletedBytes(world, nodes)).isEqualTo(3 << 20);
    }

    @Test
    @Tag("long")
    void a_leader_that_starts_with_its_clock_ahead_deletes_nothing_fresh() {
        var world = keeping(ReplicationMode.RAFT, 3, Duration.ofHours(1));
        world.world.runFor(120 * SECOND);
        var leader = world.leader();
        leader.kill();
        leader.machine().clock().setWall(Duration.ofDays(100).toMillis());
        leader.start();
        world.world.runFor(5 * SECOND);
        var others = IntStream.range(0, 3).mapToObj(world::node).filter(node -> node != leader);
        world.leader().broker().transfer(ConsumerWorld.SHARD, leader.machine().id(), _ -> {});
        world.world.runFor(5 * SECOND);
        assertThat(leader.leads()).isTrue();

        world.world.runFor(120 * SECOND);
        assertThat(others).allMatch(node -> node.count(BrokerMetric.LOG_BYTES_DELETED) == 0);
        assertThat(leader.count(BrokerMetric.LOG_BYTES_DELETED)).isZero();
        assertThat(leader.broker().warnings()).singleElement().asString().contains("100 days ahead");
        world.world.runFor(3_600 * SECOND);
        assertThat(deletedBytes(world, 3)).as("an hour later").isEqualTo(3 << 20);
    }

    @Test
    void a_store_timestamp_from_a_fast_clock_does_not_affect_later_messages() {
        var world = ConsumerWorld.single();
        world.createTopic("T", 1);
        var node = world.leader();
        var clock = node.machine().clock();
        for (long aheadMillis : new long[] {Duration.ofDays(100).toMillis(), 0}) {
            world.world.runFor(120 * SECOND);
            node.kill();
            clock.setWall(aheadMillis);
            node.start();
            world.settle();
            world.send("T", 0, "ahead by " + aheadMillis);
        }
        var fields = ConsumerWorld.pull("g", "T", 0, 0, 4, 0, "*", 0);
        var answer = world.ask(world.leader(), world.connect(), RequestCode.PULL_MESSAGE, fields);
        var times = ConsumerWorld.messages(answer).stream()
                .map(StoredMessage::storeTimestamp)
                .toList();
        assertThat(times.getFirst()).isGreaterThan(clock.wallMillis());
        assertThat(times.getLast()).isCloseTo(clock.wallMillis(), within(5_000L));
    }

    @Test
    void a_node_alone_that_starts_with_its_clock_ahead_deletes_nothing_fresh() {
        var world = keeping(ReplicationMode.SINGLE, 1, Duration.ofHours(1));
        world.world.runFor(120 * SECOND);
        var node = world.leader();
        for (int start = 0; start < 2; start++) {
            node.kill();
            node.machine().clock().setWall(Duration.ofDays(100).toMillis());
            node.start();
            world.world.runFor(600 * SECOND);
            assertThat(node.count(BrokerMetric.LOG_BYTES_DELETED)).isZero();
        }
        node.broker().confirmClock(rejection -> assertThat(rejection).isEmpty());
        world.world.runFor(60 * SECOND);
        assertThat(node.count(BrokerMetric.LOG_BYTES_DELETED)).isEqualTo(3 << 20);
    }

    @Test
    void a_node_alone_whose_clock_jumps_after_a_long_uptime_deletes_nothing_fresh() {
        var limits = new Retention.Limits(Duration.ofMinutes(20), Long.MAX_VALUE, 85, 95);
        var world = ConsumerWorld.configured(ReplicationMode.SINGLE, 1, settings -> settings.with(limits));
        world.createTopic("T", 1);
        var node = world.leader();
        world.world.runFor(900 * SECOND);
        node.machine().clock().setWall(Duration.ofDays(100).toMillis());
        world.world.runFor(540 * SECOND);
        for (int i = 0; i < 40; i++) world.send("T", 0, BODY);
        world.world.runFor(120 * SECOND);

        node.kill();
        node.start();
        world.world.runFor(120 * SECOND);

        assertThat(deletedBytes(world, 1)).isZero();
        world.world.runFor(1_200 * SECOND);
        assertThat(deletedBytes(world, 1)).isEqualTo(3 << 20);
    }
}
