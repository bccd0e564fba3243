// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.name.SettingScope;
import io.trijet.replication.ReplicationConfig;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.Retention;
import io.trijet.storage.index.IndexConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Three nodes whose files differ in what they delete. Segments have a MiB, and three of them are full.
final class DifferingRetentionTest {
    private static final String BODY = "x".repeat(100_000);
    private static final Duration SHORT = Duration.ofSeconds(5);
    private static final Duration LONG = Duration.ofDays(30);
    private static final long ALL_SEALED = 3 << 20;

    private static UnaryOperator<NodeConfig.Settings> keeping(Duration age, long bytes) {
        return settings ->
                settings.with(new Retention.Limits(age, bytes, 85, 95)).with(withoutWaiting(settings.replication()));
    }

    /// No log is kept for the sake of a replica that is down.
    private static ReplicationConfig withoutWaiting(ReplicationConfig usual) {
        var limits = new ReplicationConfig.Limits(
                usual.limits().inSyncLagBytes(), 0, usual.limits().checkpointBytes());
        return new ReplicationConfig(usual.flush(), usual.pace(), usual.shipping(), limits, usual.elections());
    }

    private static UnaryOperator<NodeConfig.Settings> keeping(Duration age) {
        return keeping(age, Long.MAX_VALUE);
    }

    /// All keep their log for long.
    private static ConsumerWorld filled() {
        var world = ConsumerWorld.configured(ReplicationMode.RAFT, 3, keeping(LONG));
        fill(world);
        return world;
    }

    private static void fill(ConsumerWorld world) {
        world.createTopic("T", 1);
        for (int i = 0; i < 40; i++) world.send("T", 0, BODY);
        world.settle();
    }

    private static void restart(ConsumerWorld world, int node, UnaryOperator<NodeConfig.Settings> file) {
        world.node(node).restartWith(file);
        world.world.runFor(5 * SECOND);
    }

    private static void lead(ConsumerWorld world, int node) {
        world.leader()
                .broker()
                .transfer(ConsumerWorld.SHARD, world.node(node).machine().id(), _ -> {});
        assertThat(world.world.runUntil(world.node(node)::leads, 10 * SECOND)).isTrue();
    }

    private static long deletedAfter(ConsumerWorld world, long seconds) {
        world.world.runFor(seconds * SECOND);
        return world.node(0).count(BrokerMetric.LOG_BYTES_DELETED);
    }

    private static void set(ConsumerWorld world, String line) {
        var answer = world.ask(
                world.leader(),
                world.connect(),
                RequestCode.UPDATE_BROKER_CONFIG,
                Fields.NONE,
                ConsumerWorld.bytes(line));
        assertThat(answer.code()).as(answer.remark()).isZero();
    }

    @Test
    void a_leader_with_a_shorter_retention_deletes_nothing() {
        var world = filled();
        restart(world, 0, keeping(SHORT));
        lead(world, 0);

        assertThat(deletedAfter(world, 60)).isZero();
    }

    @Test
    void a_leader_with_a_smaller_size_deletes_nothing() {
        var world = filled();
        restart(world, 0, keeping(LONG, 1 << 20));
        lead(world, 0);

        assertThat(deletedAfter(world, 60)).isZero();
    }

    @Test
    void the_longest_retention_applies_while_its_node_is_down_and_the_others_restart() {
        var world = filled();
        world.node(2).kill();
        restart(world, 0, keeping(SHORT));
        restart(world, 1, keeping(SHORT));

        assertThat(deletedAfter(world, 60)).isZero();

        restart(world, 2, keeping(SHORT));
        assertThat(deletedAfter(world, 60)).as("once all agree").isEqualTo(ALL_SEALED);
    }

    @Test
    void a_dead_node_that_agreed_delays_no_deletion_after_the_others_restart() {
        var world = filled();
        restart(world, 2, keeping(SHORT));
        world.node(2).kill();
        world.settle();
        restart(world, 0, keeping(SHORT));
        restart(world, 1, keeping(SHORT));

        assertThat(deletedAfter(world, 60)).isEqualTo(ALL_SEALED);
        assertThat(world.node(0).broker().warnings()).isEmpty();
    }

    @Test
    void a_setting_of_the_cluster_takes_effect_without_a_node_that_is_down() {
        var world = filled();
        restart(world, 0, keeping(LONG));
        lead(world, 0);
        world.node(2).kill();

        set(world, "retention=5");

        assertThat(deletedAfter(world, 60)).isEqualTo(ALL_SEALED);
    }

    @Test
    void a_released_node_whose_retention_is_unknown_pauses_deletion_until_it_is_upgraded() {
        var world = ConsumerWorld.ofOldVersion(ReplicationMode.RAFT, 3);
        fill(world);
        for (int node = 0; node < 2; node++) {
            world.node(node).isOld = false;
            restart(world, node, keeping(SHORT));
        }
        lead(world, 0);

        assertThat(deletedAfter(world, 60)).isZero();
        assertThat(world.node(0).broker().warnings())
                .singleElement()
                .asString()
                .contains("nothing is deleted by retention", "n2 is unknown");

        world.node(2).isOld = false;
        restart(world, 2, keeping(SHORT));
        assertThat(deletedAfter(world, 60)).isEqualTo(ALL_SEALED);
    }

    @Test
    void the_forecast_counts_exactly_the_messages_that_a_shorter_retention_deletes() {
        var world = ConsumerWorld.configured(ReplicationMode.SINGLE, 1, keeping(LONG));
        world.createTopic("kept", 1, "+reserve.time=48");
        world.send("kept", 0, "stays");
        // More queues than are counted in one step.
        world.createTopic("wide", 40);
        for (int queue = 0; queue < 40; queue++) world.send("wide", queue, "goes");
        fill(world);
        restart(world, 0, keeping(LONG));
        world.world.runFor(10 * SECOND);
        var retention = world.node(0).broker().retention();
        var change = new SettingsChange(new TreeMap<>(Map.of("retention", "5")), List.of());
        var counted = new ArrayList<Long>();

        retention
                .forecasts()
                .of(ConsumerWorld.SHARD)
                .orElseThrow()
                .count(retention.after(SettingScope.CLUSTER, change), counted::add);
        assertThat(deletedAfter(world, 30)).isZero();
        set(world, "retention=5");
        assertThat(deletedAfter(world, 60)).isEqualTo(ALL_SEALED);

        var first = ConsumerWorld.pull("g", "T", 0, 39, 4, 0, "*", 0);
        var answer = world.ask(world.leader(), world.connect(), RequestCode.PULL_MESSAGE, first);
        assertThat(counted).containsExactly(40 + ConsumerWorld.number(answer, "minOffset"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_forecast_waits_for_a_cold_index_and_for_the_repair_of_an_unreadable_one(boolean isUnreadable)
            throws IOException {
        var world = ConsumerWorld.configured(
                ReplicationMode.SINGLE,
                1,
                settings -> keeping(LONG).apply(settings).with(new IndexConfig(30, 1 << 30)));
        fill(world);
        restart(world, 0, keeping(LONG));
        world.world.runFor(10 * SECOND);
        var disk = world.node(0).machine.disk();
        var index = disk.directory("group-0").directory("queues");
        if (isUnreadable) for (var name : index.names()) index.makeUnreadable(name, 0);
        disk.pageCache().coldReadTakes(ConsumerWorld.MILLI);
        disk.pageCache().evictAll();

        var retention = world.node(0).broker().retention();
        var change = new SettingsChange(new TreeMap<>(Map.of("retention", "5")), List.of());
        var counted = new ArrayList<Long>();
        retention
                .forecasts()
                .of(ConsumerWorld.SHARD)
                .orElseThrow()
                .count(retention.after(SettingScope.CLUSTER, change), counted::add);
        world.world.runFor(SECOND);
        assertThat(counted).containsExactly(30L);
    }

    @Test
    void every_node_warns_about_differing_retention_settings() {
        var world = filled();
        assertThat(world.node(0).broker().warnings()).isEmpty();

        restart(world, 1, keeping(SHORT));

        for (int node = 0; node < 3; node++)
            assertThat(world.node(node).broker().warnings())
                    .singleElement()
                    .asString()
                    .contains("retention (30d on n0, n2; 5s on n1)", "30d, applies to all");
    }

    /// The leader alone would not keep the topic beyond its log of 30 days, and lose it to the size that all agree
    /// on.
    @Test
    void a_topic_is_kept_beyond_the_log_if_its_time_is_longer_than_that_of_any_node() {
        var world = ConsumerWorld.configured(ReplicationMode.RAFT, 3, keeping(LONG, 1 << 20));
        restart(world, 2, keeping(Duration.ofHours(1), 1 << 20));
        lead(world, 0);
        world.createTopic("T", 1, "+reserve.time=48");
        for (int i = 0; i < 40; i++) world.send("T", 0, BODY);

        assertThat(deletedAfter(world, 60)).isPositive();
        var first = ConsumerWorld.pull("g", "T", 0, 0, 4, 0, "*", 0);
        var answer = world.ask(world.leader(), world.connect(), RequestCode.PULL_MESSAGE, first);
        assertThat(ConsumerWorld.number(answer, "minOffset")).isZero();
    }
}
