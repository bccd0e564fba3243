// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.MemoryShare;
import io.trijet.environment.NodeId;
import io.trijet.environment.Scope;
import io.trijet.shard.ShardContext;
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
import java.io.UncheckedIOException;
import org.junit.jupiter.api.Test;

/// The remembered searches are bounded and counted. The message at offset `i` lies at position `100 * i`.
final class ForkOffsetsTest {
    private static final QueueKey QUEUE = new QueueKey("orders", 0);
    private static final int MAX_SEARCHES = 16;
    private static final int MESSAGES = 3 * MAX_SEARCHES;

    private final ShardContext context;
    private final ForkOffsets offsets;

    ForkOffsetsTest() throws IOException {
        var world = new World(1);
        var node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
        node.tuning(size -> size.name().equals("ForkOffsets.MAX_SEARCHES") ? MAX_SEARCHES : size.standard());
        var config = ConsumerWorld.single(limits -> limits).node(0).config;
        context = new ShardContext(config, "a", 0, node.start(), Scope.on(node.lane("a")));
        var files = new StorageContext(node.disk().directory("group-0"), context.lane(), node.clock(), node.meter());
        var queues = ConsumeQueues.open(files, new IndexConfig(1000, 1 << 30), IndexMemory.standalone(), why -> {
            throw new UncheckedIOException(why);
        });
        for (long i = 0; i < MESSAGES; i++) queues.append(QUEUE, i, new QueueEntry(100 * i, 100 * i + 32, 60, 0));
        queues.fedTo(100 * MESSAGES);
        offsets = new ForkOffsets(context, queues);
    }

    private void find(long from, long to) throws ColdReadException {
        for (long i = from; i < to; i++)
            assertThat(offsets.firstFrom(QUEUE, 100 * i)).isEqualTo(i);
    }

    private long usedBytes() {
        return context.memory().usedBytes(MemoryShare.CLIENTS);
    }

    @Test
    void requests_for_the_same_queue_and_fork_share_one_search() throws ColdReadException {
        find(0, 1);
        long oneSearch = usedBytes();

        find(0, 1);

        assertThat(usedBytes()).isPositive().isEqualTo(oneSearch);
    }

    @Test
    void searches_beyond_the_limit_take_no_more_memory_and_forgotten_ones_are_repeated() throws ColdReadException {
        find(0, 1);
        long oneSearch = usedBytes();

        find(1, MESSAGES);
        find(0, MESSAGES);

        assertThat(usedBytes()).isPositive().isEqualTo(MAX_SEARCHES * oneSearch);
    }

    @Test
    void clearing_forgets_the_searches_and_returns_their_memory() throws ColdReadException {
        find(0, MAX_SEARCHES);
        long full = usedBytes();

        offsets.clear();
        assertThat(usedBytes()).isZero();

        find(0, MAX_SEARCHES);
        assertThat(usedBytes()).isPositive().isEqualTo(full);
    }
}
