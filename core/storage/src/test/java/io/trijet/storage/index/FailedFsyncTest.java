// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.NodeId;
import io.trijet.storage.StorageContext;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// After a failed force the page cache shows what the disk does not have, and the next force has nothing to do.
/// What a start finds there, and counts on, must survive a power cut all the same.
final class FailedFsyncTest {
    private static final IndexConfig TINY = new IndexConfig(10, 1 << 20);
    private static final int SEEDS = 60;

    private final List<IOException> failures = new ArrayList<>();

    private static SimulatedNode node(World world) {
        var node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
        node.start();
        return node;
    }

    private static StorageContext context(SimulatedNode node) {
        return new StorageContext(node.disk().directory("g"), node.lane("a"), node.clock(), node.meter());
    }

    private static void restart(SimulatedNode node) {
        node.kill();
        node.disk().faults().clear();
        node.start();
    }

    @Test
    void a_checkpoint_that_a_start_found_is_there_after_a_power_cut() throws IOException {
        int found = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            var world = new World(seed);
            var node = node(world);
            var checkpoints = Checkpoints.open(context(node), failures::add);
            node.disk().faults().failFsyncs(name -> name.contains("checkpoints/"), 1);
            checkpoints.save(70, MemorySegment.ofArray(new byte[3_000]).fill((byte) 7), () -> {});
            world.runFor(Duration.ofSeconds(1).toNanos());
            restart(node);
            long position = Checkpoints.open(context(node), failures::add).durablePosition();
            if (position > 0) found++;
            node.cutPower();
            node.start();
            assertThat(Checkpoints.open(context(node), failures::add).durablePosition())
                    .as("seed %d", seed)
                    .isEqualTo(position);
        }
        assertThat(found).isPositive();
        assertThat(failures).hasSize(SEEDS);
    }

    @Test
    void an_index_run_that_a_start_found_is_there_after_a_power_cut() throws IOException {
        int found = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            var world = new World(seed);
            var node = node(world);
            var queues = ConsumeQueues.open(context(node), TINY, IndexMemory.standalone(), failures::add);
            ConsumeQueuesTest.feed(queues, 15);
            world.runFor(Duration.ofSeconds(1).toNanos());
            node.disk().faults().failFsyncs(name -> name.contains("queues/"), 1);
            ConsumeQueuesTest.feed(queues, 25);
            world.runFor(Duration.ofSeconds(1).toNanos());
            restart(node);
            long position = ConsumeQueues.open(context(node), TINY, IndexMemory.standalone(), failures::add)
                    .durablePosition();
            if (position == 2_000) found++;
            node.cutPower();
            node.start();
            var again = ConsumeQueues.open(context(node), TINY, IndexMemory.standalone(), failures::add);
            assertThat(again.position()).as("seed %d", seed).isEqualTo(position);
            ConsumeQueuesTest.assertHolds(again, 0, (int) (position / 100));
        }
        assertThat(found).isPositive();
        assertThat(failures).hasSize(SEEDS);
    }
}
