// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.NodeId;
import io.trijet.storage.StorageContext;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.IndexConfig;
import io.trijet.storage.index.IndexMemory;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class NextQueueOffsetsTest {
    private record Appended(QueueKey queue, long queueOffset) {}

    private static ConsumeQueues open(int seed) throws IOException {
        var world = new World(seed);
        var node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
        node.start();
        var context = new StorageContext(node.disk(), node.lane("a"), node.clock(), node.meter());
        return ConsumeQueues.open(context, IndexConfig.DEFAULT, IndexMemory.standalone(), why -> {
            throw new AssertionError(why);
        });
    }

    private static void append(ConsumeQueues index, QueueKey queue, long queueOffset) throws IOException {
        long record = index.position();
        index.append(queue, queueOffset, new QueueEntry(record, record + 32, 60, 0));
        index.fedTo(record + 100);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "0, true", "2, false", "2, true"})
    void a_rising_floor_does_not_pass_an_unindexed_message(int first, boolean isInherited) throws IOException {
        var index = open(1);
        var offsets = new NextQueueOffsets(index, _ -> 1);
        // Both names have the same hash, so their queues share their floors.
        var queue = new QueueKey("Aa", 0);
        for (int i = 0; i < first; i++) append(index, queue, i);
        for (int i = 0; i < 5; i++) append(index, new QueueKey("BB", 0), i);
        index.starts().topicDeleted("Aa", index.position());
        index.starts().topicDeleted("BB", index.position());
        index.fedTo(1000);
        index.starts().logBegins(1000, 1000);
        index.fedTo(1100);

        if (isInherited) offsets.saw(queue, first);
        else offsets.advance(queue, first, 1);
        index.starts().logBegins(1100, 1100);
        for (int id = 0; id < 3; id++) offsets.advance(new QueueKey("pruning", id), 0, 1);

        assertThat(index.minOffset(queue)).isEqualTo(first);
        assertThat(index.maxOffset(queue)).isEqualTo(first);
        assertThat(offsets.next(queue)).isEqualTo(first + 1);
        offsets.clear();
        assertThat(offsets.next(queue)).isEqualTo(5);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void offsets_stay_dense_while_the_index_lags_and_indexed_queues_are_pruned(int seed) throws IOException {
        var random = new Random(seed);
        var index = open(seed);
        var offsets = new NextQueueOffsets(index, _ -> seed);
        var counts = new long[30];
        var unindexed = new ArrayDeque<Appended>();
        for (int step = 0; step < 300; step++) {
            var queue = new QueueKey("T", random.nextInt(counts.length));
            long next = counts[queue.queueId()]++;
            assertThat(offsets.next(queue)).isEqualTo(next);
            offsets.advance(queue, next, 1);
            unindexed.add(new Appended(queue, next));

            for (int lag = random.nextInt(20); unindexed.size() > lag; ) {
                var safe = unindexed.remove();
                append(index, safe.queue, safe.queueOffset);
            }
        }
    }
}
