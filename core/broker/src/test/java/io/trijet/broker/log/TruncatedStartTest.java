// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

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

/// A failover loses a record that has changed a topic's start on the former leader.
final class TruncatedStartTest {
    private final ConsumerWorld world =
            ConsumerWorld.configured(ReplicationMode.ASYNC, 2, SmallLog.keeping(Duration.ofHours(1), 2 << 20));
    private final ConsumerWorld.Node former = world.leader();

    @Test
    void the_former_leader_keeps_the_messages_of_a_topic_whose_deletion_was_lost() {
        world.createTopic("kept", 1, "+reserve.time=720");
        world.world.runFor(5 * SECOND);
        world.network.isolate(former.config.self());
        var topic = Fields.builder().add("topic", "kept").build();
        assertThat(world.ask(former, world.connect(), RequestCode.DELETE_TOPIC_IN_BROKER, topic)
                        .code())
                .isZero();
        assertKeepsLaterMessages();
    }

    @Test
    void the_former_leader_keeps_the_messages_of_a_topic_whose_start_was_among_the_lost_records() {
        world.createTopic("kept", 1, "+reserve.time=720,+reserve.size=1MiB");
        world.world.runFor(5 * SECOND);
        world.network.isolate(former.config.self());
        for (int i = 0; i < 12; i++) world.send("kept", 0, "x".repeat(100_000));
        assertKeepsLaterMessages();
    }

    private void assertKeepsLaterMessages() {
        world.world.runFor(5 * SECOND);
        promote(world.node(1));
        world.network.healAll();
        world.world.runFor(5 * SECOND);

        world.send("kept", 0, "later");
        SmallLog.fill(world, 4);
        assertThat(former.count(BrokerMetric.LOG_BYTES_DELETED)).isPositive();
        promote(former);
        assertThat(SmallLog.oldest(world, "kept").stream().map(ConsumerWorld::text))
                .containsExactly("later");
    }

    private void promote(ConsumerWorld.Node node) {
        node.broker().promote(ConsumerWorld.SHARD, true, _ -> {});
        world.world.runFor(10 * SECOND);
        assertThat(node.leads()).isTrue();
    }
}
