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
import org.junit.jupiter.params.provider.ValueSource;

final class NextQueueOffsetsTest {
    private record Appended(QueueKey queue, long queueOffset) {}

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void offsets_stay_dense_while_the_index_lags_and_indexed_queues_are_pruned(int seed) throws IOException {
        var random = new Random(seed);
        var world = new World(seed);
        var node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
        node.start();
        var context = new StorageContext(node.disk(), node.lane("a"), node.clock(), node.meter());
        var index = ConsumeQueues.open(context, IndexConfig.DEFAULT, IndexMemory.standalone(), why -> {
            throw new AssertionError(why);
        });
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
                long record = index.position();
                index.append(safe.queue, safe.queueOffset, new QueueEntry(record, record + 32, 60, 0));
                index.fedTo(record + 100);
            }
        }
    }
}
