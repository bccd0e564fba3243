// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import static io.trijet.broker.ConsumerWorld.MILLI;
import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.broker.timer.SmallLog;
import io.trijet.cluster.BrokerMetric;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.replication.ReplicationMode;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// A new leader logs all topic starts again before it deletes a part of the log.
final class RepeatedStartsTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final String KEPT = "+reserve.time=720";

    private final ConsumerWorld world =
            ConsumerWorld.configured(ReplicationMode.SINGLE, 1, SmallLog.keeping(HOUR, 4 << 20));
    private final ConsumerWorld.Node node = world.leader();

    @Test
    void relogged_topic_starts_do_not_undo_an_uncommitted_topic_deletion() {
        world.createTopic("kept", 1, KEPT);
        world.send("kept", 0, "deleted");
        SmallLog.fill(world, 7);
        node.restartWith(SmallLog.keeping(HOUR, 1 << 20));
        node.machine.disk().faults().stallUntil(world.world.nanos() + 1500 * MILLI);
        world.ask(node, world.connect(), RequestCode.DELETE_TOPIC_IN_BROKER, Fields.of("topic", "kept"));
        world.settle();

        world.createTopic("kept", 1, KEPT);
        world.send("kept", 0, "new");
        assertThat(SmallLog.oldest(world, "kept")).map(ConsumerWorld::text).containsExactly("new");
    }

    @Test
    void retention_waits_until_the_relogged_topic_starts_fit_on_the_disk() {
        var disk = node.machine.disk();
        disk.copyOnWrite();
        for (int i = 0; i < 1000; i++) world.createTopic("t".repeat(120) + i, 1, KEPT);
        SmallLog.fill(world, 7);
        node.restartWith(SmallLog.keeping(HOUR, 1 << 20));
        long deleted = node.count(BrokerMetric.LOG_BYTES_DELETED);
        disk.limitFreeSpace(100_000);
        world.world.runFor(5 * SECOND);
        assertThat(node.count(BrokerMetric.LOG_BYTES_DELETED)).isEqualTo(deleted);

        disk.limitFreeSpace(500_000);
        world.world.runFor(5 * SECOND);
        assertThat(node.count(BrokerMetric.LOG_BYTES_DELETED)).isGreaterThan(deleted);
    }
}
