// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.BrokerMetric;
import io.trijet.protocol.RequestCode;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.Retention;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Retention frees disks that the log has filled. The log has segments of a MiB, which expire after 2 minutes.
final class FullDiskRetentionTest {
    private static final String BODY = "x".repeat(340_000);
    private static final long MIB = 1 << 20;

    private final ConsumerWorld world = ConsumerWorld.configured(
            ReplicationMode.RAFT,
            3,
            settings -> settings.with(new Retention.Limits(Duration.ofMinutes(2), Long.MAX_VALUE, 85, 95)));
    private final List<ConsumerWorld.Node> nodes =
            IntStream.range(0, 3).mapToObj(world::node).toList();

    private List<ConsumerWorld.Node> followers() {
        return nodes.stream().filter(node -> !node.leads()).toList();
    }

    private static void leaveFree(ConsumerWorld.Node node, long bytes) {
        node.machine().disk().capacity(200 * MIB);
        node.machine().disk().limitFreeSpace(bytes);
    }

    private void fill(int count) {
        for (int i = 0; i < count; i++) world.send("T", 0, BODY);
    }

    private void expireLog() {
        world.world.runFor(240 * SECOND);
    }

    @Test
    void a_log_is_deleted_although_its_kept_messages_exceed_the_free_space() {
        world.createTopic("T", 1, "+reserve.time=720");
        fill(60);
        for (var node : nodes) leaveFree(node, 14 * MIB);

        expireLog();

        var line = world.connect();
        world.heartbeat(world.leader(), line, "reader", "g", "T", "*");
        for (var node : nodes) {
            assertThat(node.count(BrokerMetric.LOG_BYTES_DELETED)).isGreaterThanOrEqualTo(19 * MIB);
            for (int offset = 0; offset < 60; offset++) {
                var pull = ConsumerWorld.pull("g", "T", 0, offset, 4, 0, "*", 1);
                assertThat(world.ask(node, line, RequestCode.PULL_MESSAGE, pull).code())
                        .isZero();
            }
        }
        fill(1);
    }

    @Test
    @Tag("long")
    void a_full_follower_replaces_a_log_that_its_leader_has_deleted() {
        world.createTopic("T", 1, "");
        fill(30);
        var full = followers().getFirst();
        // The log stops at 1 MiB, and indexes take some of that.
        leaveFree(full, MIB - 100_000);
        fill(30);

        expireLog();

        assertThat(world.leader().count(BrokerMetric.LOG_BYTES_DELETED)).isGreaterThan(15 * MIB);
        assertThat(full.machine().meter().count(ReplicationMetric.RESEEDED)).isPositive();
        followers().getLast().kill();
        fill(1);
    }

    @Test
    void a_leader_with_space_does_not_fill_the_disks_of_a_majority() {
        world.createTopic("T", 1, "");
        for (var node : followers()) leaveFree(node, 16 * MIB);
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 60; i++) {
                        fill(1);
                        world.world.runFor(SECOND);
                    }
                })
                .hasMessageContaining("are full");

        expireLog();

        assertThat(world.leader().count(BrokerMetric.LOG_BYTES_DELETED)).isPositive();
        fill(1);
    }
}
