// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.Retention;
import io.trijet.storage.StorageMetric;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Nodes that keep 2 MiB of log.
final class LogStartTest {
    private static final String THIRD_OF_A_SEGMENT = "n".repeat(340_000);

    private final ConsumerWorld world = ConsumerWorld.configured(
            ReplicationMode.RAFT,
            3,
            settings -> settings.with(new Retention.Limits(Duration.ofHours(1), 2 << 20, 85, 95)));

    private static long deletions(ConsumerWorld.Node node) {
        return node.machine().meter().count(StorageMetric.SEGMENTS_DELETED);
    }

    /// The record that said so was lost with its first time as leader. Nothing is written any more, as on a full
    /// disk.
    @Test
    void a_leader_logs_the_new_log_start_again_after_its_record_was_truncated() {
        world.createTopic("logs", 1);
        for (int i = 0; i < 12; i++) world.send("logs", 0, THIRD_OF_A_SEGMENT);
        var leader = world.leader();
        var self = leader.machine().id();
        assertThat(world.world.runUntil(() -> deletions(leader) > 0, 60 * SECOND))
                .isTrue();
        long before = deletions(leader);

        world.world.runFor(9_900 * ConsumerWorld.MILLI);
        world.send("logs", 0, THIRD_OF_A_SEGMENT);
        world.network.isolate(self);
        world.world.runFor(3 * SECOND);
        world.network.healAll();
        world.settle();
        var next = world.leader();
        next.broker().transfer(ConsumerWorld.SHARD, self, _ -> {});
        assertThat(world.world.runUntil(leader::leads, 4 * SECOND)).isTrue();
        assertThat(leader.machine().meter().count(ReplicationMetric.CUT_BYTES))
                .as("the record was cut")
                .isPositive();
        assertThat(deletions(leader)).isEqualTo(before);
        world.world.runFor(60 * SECOND);
        assertThat(deletions(leader)).isGreaterThan(before);
    }
}
