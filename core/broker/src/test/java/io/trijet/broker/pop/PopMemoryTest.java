// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.BrokerMetric;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PopMemoryTest {
    private static final int BODY_BYTES = 256 << 10;
    /// So many fill the memory.
    private static final int AT_ONCE = (int) (PopMemory.MAX_BYTES / BODY_BYTES);

    private final ConsumerWorld world = ConsumerWorld.of(ReplicationMode.RAFT, 3);

    @Test
    void pops_above_the_bound_read_their_messages_only_after_earlier_ones_are_answered() {
        world.createTopic("T", 1);
        int count = 2 * AT_ONCE + 1;
        for (int i = 0; i <= count; i++) world.send("T", 0, "x".repeat(BODY_BYTES));
        var consumer = new PoppingClient(world, "g");
        world.heartbeat(world.leader(), consumer.line(), "c1", "g", "T", "*");
        assertThat(consumer.popBodies("T")).hasSize(1);

        var pops = IntStream.range(0, count)
                .mapToObj(_ -> consumer.post(consumer.request("T")))
                .toList();
        long[] maxHeld = {0};
        world.world.runUntil(
                () -> {
                    long answered = pops.stream()
                            .filter(pop -> consumer.line().answer(pop).isPresent())
                            .count();
                    long read = world.leader().machine.meter().count(BrokerMetric.MESSAGES_OUT) - 1;
                    maxHeld[0] = Math.max(maxHeld[0], read - answered);
                    return answered == count;
                },
                5 * ConsumerWorld.SECOND);

        assertThat(maxHeld[0]).isEqualTo(AT_ONCE);
        for (int pop : pops)
            assertThat(ConsumerWorld.messages(consumer.line().answer(pop).orElseThrow()))
                    .hasSize(1);
    }
}
