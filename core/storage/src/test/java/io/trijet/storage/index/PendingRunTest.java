// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.NodeId;
import io.trijet.storage.StorageContext;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.Test;

/// Runs of more than a step, while they are written.
final class PendingRunTest {
    private final World world = new World(1);
    private final SimulatedNode node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));

    PendingRunTest() {
        node.start();
    }

    private ConsumeQueues open() throws IOException {
        var context = new StorageContext(node.disk(), node.lane("a"), node.clock(), node.meter());
        return ConsumeQueues.open(context, new IndexConfig(12_000, 1 << 30), IndexMemory.standalone(), failure -> {
            throw new UncheckedIOException(failure);
        });
    }

    /// So that no request waits for a whole run.
    @Test
    void a_run_is_written_in_steps_while_more_entries_arrive() throws IOException {
        var queues = open();
        var directory = node.disk().directory("queues");
        ConsumeQueuesTest.feed(queues, 12_000);
        assertThat(directory.names()).containsExactly("writing");
        ConsumeQueuesTest.feed(queues, 14_000);
        assertThat(directory.names()).containsExactly(RunFile.name(0));
        ConsumeQueuesTest.assertHolds(queues, 0, 14_000);
    }

    @Test
    void a_run_is_aborted_on_a_full_disk_and_written_later() throws IOException {
        var queues = open();
        var directory = node.disk().directory("queues");
        ConsumeQueuesTest.feed(queues, 12_000);
        node.disk().capacity(0);
        queues.starts().logBegins(0, queues.position());
        assertThat(directory.names()).isEmpty();
        ConsumeQueuesTest.feed(queues, 13_000);
        ConsumeQueuesTest.assertHolds(queues, 0, 13_000);
        node.disk().capacity(Long.MAX_VALUE);
        ConsumeQueuesTest.feed(queues, 16_000);
        assertThat(directory.names()).containsExactly(RunFile.name(0));
        ConsumeQueuesTest.assertHolds(queues, 0, 16_000);
    }
}
