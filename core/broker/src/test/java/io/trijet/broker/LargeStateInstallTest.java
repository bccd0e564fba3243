// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.Lane;
import io.trijet.environment.MemoryShare;
import io.trijet.replication.PromoteOutcome;
import io.trijet.replication.ReplicationConfig;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.mode.ReplicationFactory;
import io.trijet.storage.Retention;
import io.trijet.storage.index.IndexConfig;
import io.trijet.world.LinkQuality;
import java.time.Duration;
import java.util.ArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node that was away while the log's start was deleted gets a snapshot of 3 MB.
@Tag("long")
final class LargeStateInstallTest {
    private TestCluster cluster = cluster(ReplicationMode.RAFT);
    private TestCluster.Node behind = cluster.node(2);

    private static TestCluster cluster(ReplicationMode mode) {
        return new TestCluster(mode, 3, LargeStateInstallTest::keepingLittle);
    }

    private static NodeConfig.Settings keepingLittle(NodeConfig.Settings settings) {
        var usual = settings.replication();
        var limits = new ReplicationConfig.Limits(1 << 20, 1 << 20, 1 << 24);
        return settings.with(new IndexConfig(10, 1 << 20))
                .with(new Retention.Limits(Duration.ofHours(1), 2 << 20, 85, 95))
                .with(new ReplicationConfig(usual.flush(), usual.pace(), usual.shipping(), limits, usual.elections()));
    }

    private void leaveOneNodeBehind() {
        cluster.opener = ReplicationFactory::open;
        cluster.start();
        cluster.pass(Duration.ofSeconds(3));
        behind.kill();
        var client = new StateClient(new TestClient(cluster, cluster.node(0)), TestCluster.SHARD);
        for (int key = 0; key < 750; key++) StateClient.done(client.putValue("k" + key, 4000));
        for (int i = 0; i < 30; i++) client.client().sendMessage("T", "x".repeat(100_000));
        cluster.until(() -> cluster.node(1).count(BrokerMetric.LOG_BYTES_DELETED) > 0);
        cluster.pass(Duration.ofSeconds(12));
        behind.start();
    }

    private static long stateBytes(TestCluster.Node node) {
        return node.broker().parts().environment().memory().usedBytes(MemoryShare.STATE);
    }

    /// Decoding takes no virtual time, so other long work has to end the loop's turns.
    private void workOn(Lane lane) {
        cluster.world.spend(Duration.ofMillis(5).toNanos());
        lane.yieldThen(() -> workOn(lane));
    }

    private void awaitPartOfTheState() {
        var lane = behind.machine.lane(TestCluster.SHARD);
        lane.post(() -> workOn(lane));
        cluster.until(() -> stateBytes(behind) > 100_000);
        assertThat(stateBytes(behind)).isLessThan(stateBytes(cluster.node(1)));
    }

    private void awaitInstalled() {
        cluster.until(() -> behind.broker().view().serving() && stateBytes(behind) == stateBytes(cluster.node(1)));
        assertThat(behind.machine.meter().count(ReplicationMetric.RESEEDED)).isPositive();
    }

    private boolean hasSpool() {
        return behind.machine.disk().openPaths().stream().anyMatch(path -> path.endsWith("spool"));
    }

    @Test
    void a_promotion_waits_for_the_state_that_it_has_fetched() {
        cluster = cluster(ReplicationMode.SYNC);
        behind = cluster.node(2);
        leaveOneNodeBehind();
        cluster.node(0).kill();
        cluster.pass(Duration.ofSeconds(3));
        var outcomes = new ArrayList<PromoteOutcome>();

        behind.broker().promote(TestCluster.SHARD, false, outcomes::add);
        awaitPartOfTheState();
        cluster.until(() -> !outcomes.isEmpty());

        assertThat(outcomes).singleElement().isInstanceOf(PromoteOutcome.Promoted.class);
        awaitInstalled();
    }

    @Test
    void the_state_is_loaded_in_steps_that_a_leader_change_does_not_disturb() {
        leaveOneNodeBehind();
        awaitPartOfTheState();
        cluster.node(0).kill();
        cluster.node(0).start();

        awaitInstalled();
    }

    @Test
    void a_power_cut_while_the_state_is_loaded_loses_nothing() {
        leaveOneNodeBehind();
        awaitPartOfTheState();
        behind.cutPower();
        behind.start();

        awaitInstalled();
    }

    @Test
    void a_snapshot_whose_sender_dies_leaves_no_open_file() {
        leaveOneNodeBehind();
        cluster.network.quality(
                cluster.node(0).config.self(), behind.config.self(), LinkQuality.PERFECT.withBandwidth(4_000_000));
        cluster.until(this::hasSpool);
        cluster.network.isolate(cluster.node(0).config.self());
        cluster.node(0).kill();

        awaitInstalled();
        cluster.until(() -> !hasSpool());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1 << 20})
    void a_state_waits_for_disk_space_even_after_a_restart(int freeBytes) {
        leaveOneNodeBehind();
        awaitPartOfTheState();
        behind.machine.disk().limitFreeSpace(freeBytes);
        cluster.pass(Duration.ofSeconds(10));
        assertThat(behind.machine.isUp()).isTrue();
        behind.kill();
        behind.start();
        cluster.pass(Duration.ofSeconds(3));
        assertThat(behind.machine.isUp()).isTrue();

        behind.machine.disk().restoreFreeSpace();

        awaitInstalled();
    }
}
