// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.broker.timer.SmallLog;
import io.trijet.cluster.BrokerMetric;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.replication.ReplicationMode;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// A disk stays full while its leader writes records that are no messages.
final class ExhaustedDiskTest {
    private static final int QUEUES = 100;
    private static final String GROUP = "g".repeat(100);

    private final ConsumerWorld world = ConsumerWorld.configured(
            ReplicationMode.SINGLE, 1, SmallLog.keeping(Duration.ofMinutes(3), Long.MAX_VALUE));
    private final ConsumerWorld.Node node = world.node(0);
    private long offset;

    ExhaustedDiskTest() {
        world.createTopic("T", QUEUES);
        world.send("T", 0, "stored");
        world.heartbeat(node, world.connect(), "reader", GROUP, "T", "*");
    }

    /// Commits an offset in every queue, and returns the response to one more commit.
    private Frame commitOffsets() {
        var line = world.connect();
        offset++;
        for (int queue = 0; queue < QUEUES; queue++)
            world.post(node, line, RequestCode.UPDATE_CONSUMER_OFFSET, progress(queue));
        world.world.runFor(SECOND / 4);
        return world.ask(node, line, RequestCode.UPDATE_CONSUMER_OFFSET, progress(0));
    }

    private Fields progress(int queue) {
        return Fields.of("consumerGroup", GROUP, "topic", "T", "queueId", "" + queue, "commitOffset", "" + offset);
    }

    private void commitUntilRejected() {
        var response = commitOffsets();
        for (int i = 0; i < 200 && response.code() == 0; i++) response = commitOffsets();
        assertThat(response.remark()).contains("full");
        var query = world.ask(node, world.connect(), RequestCode.QUERY_CONSUMER_OFFSET, progress(0));
        assertThat(query.remark()).contains("full");
    }

    @Test
    void the_node_rejects_writes_serves_pulls_and_restarts_until_there_is_space() {
        node.machine().disk().limitFreeSpace(0);
        commitUntilRejected();
        for (int restarts = 0; restarts < 3; restarts++) {
            node.kill();
            node.start();
            world.world.runFor(2 * SECOND);
            commitUntilRejected();
            var pull = ConsumerWorld.pull(GROUP, "T", 0, 0, 4, 0, "*", 0);
            assertThat(ConsumerWorld.bodies(world.ask(node, world.connect(), RequestCode.PULL_MESSAGE, pull)))
                    .containsExactly("stored");
        }

        node.machine().disk().restoreFreeSpace();
        world.world.runFor(2 * SECOND);
        assertThat(commitOffsets().code()).isZero();
        world.send("T", 0, "more");
    }

    @Test
    void a_restarted_node_uses_the_space_that_was_preallocated_before() {
        node.machine().disk().limitFreeSpace(0);
        node.kill();
        node.start();
        world.world.runFor(2 * SECOND);
        assertThat(commitOffsets().code()).isZero();
    }

    @Test
    void offsets_leave_the_room_that_deleting_the_log_needs() {
        SmallLog.fill(world, 4);
        node.machine().disk().capacity(200 << 20);
        node.machine().disk().limitFreeSpace(500_000);
        commitUntilRejected();
        assertThat(node.count(BrokerMetric.LOG_BYTES_DELETED)).isZero();

        world.world.runFor(200 * SECOND);
        assertThat(node.count(BrokerMetric.LOG_BYTES_DELETED)).isPositive();
        assertThat(commitOffsets().code()).isZero();
    }
}
