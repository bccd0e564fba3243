// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static io.trijet.broker.ConsumerWorld.bodies;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.replication.ReplicationMode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Consumers that pop need no queue of their own.
final class ManyConsumersTest {
    private static final int CONSUMERS = 200;

    @Test
    void two_hundred_consumers_share_two_queues_and_none_is_idle_or_served_twice() {
        var world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
        world.createTopic("T", 2);
        Map<ClientLine, Integer> waiting = new LinkedHashMap<>();
        var oneMessage = Fields.builder()
                .add("consumerGroup", "g")
                .add("topic", "T")
                .add("queueId", -1)
                .add("maxMsgNums", 1)
                .add("invisibleTime", 60_000)
                .add("pollTime", 15_000)
                .add("bornTime", 0)
                .add("initMode", 0)
                .build();
        for (int i = 0; i < CONSUMERS; i++) {
            var consumer = world.connect();
            world.heartbeat(world.leader(), consumer, "c" + i, "g", "T", "*");
            waiting.put(consumer, world.post(world.leader(), consumer, RequestCode.POP_MESSAGE, oneMessage));
        }
        var sent = IntStream.range(0, CONSUMERS).mapToObj(i -> "m" + i).toList();
        for (int i = 0; i < CONSUMERS; i++) world.send("T", i % 2, sent.get(i));
        world.world.runFor(SECOND);

        var got = new ArrayList<String>();
        waiting.forEach((consumer, asked) -> {
            var answer = bodies(consumer.answer(asked).orElseThrow());
            assertThat(answer).hasSize(1);
            got.addAll(answer);
        });
        assertThat(got).containsExactlyInAnyOrderElementsOf(sent);
    }
}
