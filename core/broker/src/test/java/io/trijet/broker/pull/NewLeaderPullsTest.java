// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import static io.trijet.broker.ConsumerWorld.MILLI;
import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.Leadership;
import io.trijet.replication.ReplicationMode;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/// Pulls that wait on a follower while it becomes the leader.
final class NewLeaderPullsTest {
    private static final int MESSAGE_COUNT = 150;
    private static final String BODY = "x".repeat(32 << 10);

    private final ConsumerWorld world = ConsumerWorld.of(ReplicationMode.RAFT, 3);

    @Test
    void a_new_leader_that_is_still_indexing_does_not_move_a_consumer_at_the_end_of_a_queue() {
        world.createTopic("T", 1);
        var leader = world.node(0);
        var successor = world.node(1);
        var outdated = world.node(2);
        var consumer = world.connect();
        world.heartbeat(successor, consumer, "c", "g", "T", "*");
        outdated.kill();
        successor.machine().disk().readTakes(MILLI / 2);
        var producer = world.connect();
        int lastSend = 0;
        for (int i = 0; i < MESSAGE_COUNT; i++) lastSend = world.postSend(leader, producer, "T", 0, BODY, "");
        int awaited = lastSend;
        await(() -> ConsumerWorld.answer(producer, awaited).isPresent());
        assertThat(ConsumerWorld.answer(producer, awaited).orElseThrow().code()).isEqualTo(ResponseCode.SUCCESS);

        var atEnd = ConsumerWorld.pull("g", "T", 0, MESSAGE_COUNT);
        int pull = world.post(successor, consumer, RequestCode.PULL_MESSAGE, atEnd);
        leader.kill();
        outdated.start();
        await(() -> isElected(successor));
        assertThat(successor.broker().view().serving())
                .as("has indexed its log")
                .isFalse();
        assertThat(ConsumerWorld.answer(consumer, pull)).isEmpty();

        await(() -> ConsumerWorld.answer(consumer, pull).isPresent());
        var response = ConsumerWorld.answer(consumer, pull).orElseThrow();
        assertThat(response.code()).isNotEqualTo(ResponseCode.PULL_OFFSET_MOVED);
        assertThat(ConsumerWorld.number(response, "nextBeginOffset")).isEqualTo(MESSAGE_COUNT);
    }

    private static boolean isElected(ConsumerWorld.Node node) {
        return node.broker().view().shards().getFirst().replication().leadership() instanceof Leadership.Leading;
    }

    private void await(BooleanSupplier condition) {
        assertThat(world.world.runUntil(condition, 60 * SECOND)).isTrue();
    }
}
