// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import static io.trijet.broker.ConsumerWorld.MILLI;
import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.broker.timer.SmallLog;
import io.trijet.cluster.BrokerMetric;
import io.trijet.protocol.RequestCode;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.StorageMetric;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A running leader loses its whole queue index after retention has deleted the start of the log.
final class RebuildAfterRetentionTest {
    private static final int FIRST_TABLE_BYTE = 44;
    private static final String KEPT = "+reserve.time=720";

    private static ConsumerWorld world(ReplicationMode mode, int nodeCount) {
        return ConsumerWorld.configured(mode, nodeCount, SmallLog.keeping(Duration.ofHours(1), 5 << 20));
    }

    private static void fillUntilDeleted(ConsumerWorld world) {
        while (world.leader().count(BrokerMetric.LOG_BYTES_DELETED) == 0) SmallLog.fill(world, 1);
    }

    /// The replay is so slow that retention runs several times during it.
    private static void rebuildSlowly(ConsumerWorld world) {
        var node = world.leader();
        var index = node.machine().disk().directory("group-0").directory("queues");
        for (var name : index.names()) index.rot(name, FIRST_TABLE_BYTE, 1);
        node.machine().stepTakes(200 * MILLI);
        world.post(
                node,
                world.connect(),
                RequestCode.PULL_MESSAGE,
                ConsumerWorld.pull("readers", "filler", 0, 25, 4, 0, "*", 1));
        world.world.runFor(60 * SECOND);
        node.machine().stepTakes(0);
        world.world.runFor(10 * SECOND);
        assertThat(node.machine().meter().count(StorageMetric.INDEX_RUNS_DROPPED))
                .isPositive();
    }

    @ParameterizedTest
    @CsvSource({"SINGLE, 1", "SYNC, 2"})
    void kept_messages_and_the_offsets_of_empty_queues_survive(ReplicationMode mode, int nodeCount) {
        var world = world(mode, nodeCount);
        world.createTopic("kept", 1, KEPT);
        world.createTopic("expired", 1);
        world.send("kept", 0, "old");
        world.sendBatch("expired", 0, "one", "two");
        fillUntilDeleted(world);
        assertThat(SmallLog.oldest(world, "kept")).map(ConsumerWorld::text).containsExactly("old");

        rebuildSlowly(world);

        assertThat(ConsumerWorld.number(world.send("expired", 0, "three"), "queueOffset"))
                .isEqualTo(2);
        assertThat(ConsumerWorld.number(world.send("kept", 0, "new"), "queueOffset"))
                .isOne();
        world.settle();
        assertThat(SmallLog.oldest(world, "kept")).map(ConsumerWorld::text).containsExactly("old", "new");
    }
}
