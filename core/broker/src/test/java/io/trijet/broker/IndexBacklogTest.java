// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.node.IndexBacklog;
import io.trijet.broker.node.ReplicaProbe;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.Tunable;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.replication.Leadership;
import io.trijet.replication.ReplicationConfig;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.TransferOutcome;
import io.trijet.replication.mode.ReplicationFactory;
import io.trijet.shard.log.Indexer;
import io.trijet.shard.view.Rejection;
import io.trijet.storage.Retention;
import io.trijet.storage.index.IndexConfig;
import java.time.Duration;
import java.util.ArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A replica has the whole log, but needs about 15 s to index it. Node 0 is the preferred leader.
final class IndexBacklogTest {
    private static final int FIRST_TABLE_BYTE = 44;
    private static final int BODY_BYTES = 1 << 10;
    private static final int RETAINED_BYTES = 5 << 20;
    private static final long READ_NANOS_PER_KIB = 2_500_000;
    private static final int SMALL_BACKLOG_BYTES = 256 << 10;

    private final TestCluster cluster = new TestCluster(ReplicationMode.RAFT, 3, IndexBacklogTest::keepingLittle);

    private static NodeConfig.Settings keepingLittle(NodeConfig.Settings settings) {
        var usual = settings.replication();
        var limits = new ReplicationConfig.Limits(1 << 20, 1 << 20, 1 << 24);
        return settings.with(new IndexConfig(100, 1 << 20))
                .with(new Retention.Limits(Duration.ofHours(1), RETAINED_BYTES, 85, 95))
                .with(new ReplicationConfig(usual.flush(), usual.pace(), usual.shipping(), limits, usual.elections()));
    }

    @BeforeEach
    void start() {
        cluster.opener = ReplicationFactory::open;
        cluster.start();
        cluster.pass(Duration.ofSeconds(3));
    }

    @Test
    void after_a_snapshot_the_preferred_leader_gets_leadership_only_once_it_has_indexed_the_log() {
        var node = cluster.node(0);
        missMessages(node, RETAINED_BYTES + (2 << 20));
        cluster.until(() -> positions(cluster.node(1)).start() > 0
                && positions(cluster.node(2)).start() > 0);

        startSlowly(node, IndexBacklog.MAX_BYTES.standard());

        assertThat(node.machine.meter().count(ReplicationMetric.RESEEDED)).isOne();
        assertLeadsOnlyOnceIndexed(node);
    }

    @Test
    void after_copying_a_long_log_the_preferred_leader_gets_leadership_only_once_it_has_indexed_it() {
        var node = fallBehind(0);

        assertThat(node.machine.meter().count(ReplicationMetric.RESEEDED)).isZero();
        assertLeadsOnlyOnceIndexed(node);
    }

    @Test
    void a_replica_is_ready_only_once_it_has_indexed_the_log_that_it_has_copied() {
        var node = fallBehind(2);

        cluster.until(() -> node.broker().health().service().isUp());

        assertThat(backlogBytes(node)).isZero();
    }

    @Test
    void an_operator_cannot_transfer_leadership_to_a_replica_that_is_behind() {
        var node = fallBehind(2);
        var outcomes = new ArrayList<TransferOutcome>();

        cluster.node(0).broker().transfer(TestCluster.SHARD, node.config.self(), outcomes::add);
        cluster.until(() -> !outcomes.isEmpty());

        assertThat(outcomes).singleElement().isInstanceOf(TransferOutcome.Rejected.class);
        assertThat(leader()).isSameAs(cluster.node(0));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void the_replica_that_has_indexed_its_log_wins_an_election_between_equal_logs(int behind) {
        fallBehind(behind);

        cluster.node(0).kill();

        assertThat(leader()).isSameAs(cluster.node(3 - behind));
    }

    @Test
    void a_replica_that_is_elected_for_its_longer_log_passes_leadership_on() {
        var behind = fallBehind(2);
        var other = cluster.node(1);
        cluster.network.isolate(other.config.self());
        var client = new TestClient(cluster, cluster.node(0));
        assertThat(client.sendMessage("T", "only on two").code()).isEqualTo(ResponseCode.SUCCESS);
        long killedNanos = cluster.world.nanos();
        cluster.node(0).kill();
        cluster.network.healAll();

        assertThat(leader()).isSameAs(behind);
        cluster.until(() -> leads(other));

        assertThat(new TestClient(cluster, other).sendMessage("T", "next").code())
                .isEqualTo(ResponseCode.SUCCESS);
        assertThat(Duration.ofNanos(cluster.world.nanos() - killedNanos)).isLessThan(Duration.ofSeconds(4));
        assertThat(backlogBytes(behind)).isGreaterThan(SMALL_BACKLOG_BYTES);
    }

    @Test
    void a_leader_that_rebuilds_a_damaged_index_passes_leadership_on() {
        var node = cluster.node(0);
        missMessages(node, 2 << 20);
        node.machine.tuning(tunable -> size(tunable, IndexBacklog.MAX_BYTES.standard()));
        node.start();
        cluster.until(() -> node.broker().probe(TestCluster.SHARD).isPresent() && leads(node));
        cluster.pass(Duration.ofSeconds(1));
        var index = node.machine.disk().directory("group-0").directory("queues");
        index.rot(index.names().getFirst(), FIRST_TABLE_BYTE, 1);
        node.machine.stepTakes(Duration.ofMillis(20).toNanos());

        new TestClient(cluster, node).send(RequestCode.PULL_MESSAGE, ConsumerWorld.pull("g", "T", 0, 0, 4, 0, "*", 1));
        cluster.until(() -> !leads(node));

        assertThat(backlogBytes(node)).isPositive();
        assertThat(new TestClient(cluster, leader()).sendMessage("T", "next").code())
                .isEqualTo(ResponseCode.SUCCESS);
        assertLeadsOnlyOnceIndexed(node);
    }

    @Test
    void a_leader_rejects_sends_while_they_have_outrun_its_indexing() {
        var alone = new TestCluster(ReplicationMode.SINGLE, 1, IndexBacklogTest::keepingLittle);
        var node = alone.node(0);
        node.machine.tuning(tunable ->
                tunable.equals(Indexer.MAX_BACKLOG_BYTES) ? SMALL_BACKLOG_BYTES : size(tunable, SMALL_BACKLOG_BYTES));
        alone.start();
        var client = new TestClient(alone, node);
        alone.until(() -> leads(node));
        client.sendMessage("T", "first");
        node.machine.stepTakes(Duration.ofMillis(50).toNanos());

        for (int sent = 0; sent < SMALL_BACKLOG_BYTES; sent += BODY_BYTES / 2)
            client.sendMessage("T", 0, "x".repeat(BODY_BYTES), MessageProperties.NONE);
        alone.until(() -> backlogBytes(node) > SMALL_BACKLOG_BYTES);
        var response = client.sendMessage("T", "too early");

        assertThat(response.code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
        assertThat(response.remark()).contains("waiting to be indexed");
        alone.until(() -> node.broker().view().shards().getFirst().rejections().contains(Rejection.INDEX_OVERRUN));
        alone.until(() -> backlogBytes(node) == 0);
        assertThat(client.sendMessage("T", "again").code()).isEqualTo(ResponseCode.SUCCESS);
    }

    private void assertLeadsOnlyOnceIndexed(TestCluster.Node node) {
        cluster.until(() -> leads(node));
        assertThat(backlogBytes(node)).isZero();
        assertThat(new TestClient(cluster, node).sendMessage("T", "served").code())
                .isEqualTo(ResponseCode.SUCCESS);
    }

    /// Lets the node copy 4 MiB without a snapshot.
    private TestCluster.Node fallBehind(int number) {
        var node = cluster.node(number);
        missMessages(node, 4 << 20);
        startSlowly(node, SMALL_BACKLOG_BYTES);
        return node;
    }

    private void missMessages(TestCluster.Node node, int bytes) {
        node.kill();
        var client = new TestClient(cluster, leader());
        client.sendMessage("T", "first");
        for (int sent = 0; sent < bytes; sent += BODY_BYTES)
            client.await(client.sendMessage("T", 0, "x".repeat(BODY_BYTES), MessageProperties.NONE));
        // The preferred leader is not chosen soon after a leader change.
        cluster.pass(Duration.ofSeconds(12));
    }

    /// Starts the node with a disk that reads slowly, and returns once it has the whole log and is indexing it.
    private void startSlowly(TestCluster.Node node, int maxBacklogBytes) {
        node.machine.tuning(tunable -> size(tunable, maxBacklogBytes));
        node.start();
        cluster.until(() -> node.broker().probe(TestCluster.SHARD).isPresent());
        node.machine.disk().readTakes(READ_NANOS_PER_KIB);
        var leader = leader();
        cluster.until(() -> positions(node).safeEnd() == positions(leader).end());
        cluster.pass(Duration.ofMillis(500));
        assertThat(backlogBytes(node)).isGreaterThan(2 << 20);
    }

    private static int size(Tunable tunable, int maxBacklogBytes) {
        if (tunable.equals(IndexBacklog.MAX_BYTES)) return maxBacklogBytes;
        return tunable.name().matches("Indexer.*STEP_BYTES") ? 4 * BODY_BYTES : tunable.standard();
    }

    private TestCluster.Node leader() {
        cluster.until(() -> cluster.nodes.stream().anyMatch(IndexBacklogTest::leads));
        return cluster.nodes.stream()
                .filter(IndexBacklogTest::leads)
                .findFirst()
                .orElseThrow();
    }

    private static boolean leads(TestCluster.Node node) {
        return node.broker != null && positions(node).leadership() instanceof Leadership.Leading;
    }

    private static long backlogBytes(TestCluster.Node node) {
        var positions = positions(node);
        return positions.safeEnd() - positions.indexedEnd();
    }

    private static ReplicaProbe.Positions positions(TestCluster.Node node) {
        var probe = node.broker().probe(TestCluster.SHARD).orElseThrow();
        return node.machine.lane(TestCluster.SHARD).read(probe::positions);
    }
}
