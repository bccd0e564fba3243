// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.NodeId;
import io.trijet.storage.StorageContext;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// The log, and which message belongs where, are those of `ConsumeQueuesTest`.
final class TopicStartsTest {
    private static final QueueKey QUEUE = ConsumeQueuesTest.key(0);

    private final World world = new World(1);
    private final SimulatedNode node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));

    TopicStartsTest() {
        node.start();
    }

    private ConsumeQueues open() throws IOException {
        var disk = node.disk().directory("group-0");
        var context = new StorageContext(disk, node.lane("a"), node.clock(), node.meter());
        return ConsumeQueues.open(context, new IndexConfig(10, 1 << 20), IndexMemory.standalone(), why -> {
            throw new AssertionError(why);
        });
    }

    @Test
    void a_topic_start_hides_older_messages_also_after_a_restart() throws IOException {
        var queues = open();
        ConsumeQueuesTest.feed(queues, 40);
        queues.starts().topicBegins(QUEUE.topic(), 1100, 4000);
        assertThat(queues.minOffset(QUEUE)).isEqualTo(3);
        assertThat(queues.get(QUEUE, 2)).isEmpty();
        ConsumeQueuesTest.feed(queues, 60);
        queues.flush();
        queues.close();

        var again = open();
        assertThat(again.minOffset(QUEUE)).isEqualTo(3);
        assertThat(again.maxOffset(QUEUE)).isEqualTo(12);
        assertThat(again.topicStarts()).hasSize(1).containsEntry(QUEUE.topic(), 1100L);
        assertThat(again.ranges()).hasSize(5);
        assertThat(again.isWhole(QUEUE)).isFalse();
    }

    @Test
    void hidden_messages_stay_hidden_when_the_topic_start_is_removed() throws IOException {
        var queues = open();
        ConsumeQueuesTest.feed(queues, 40);
        queues.starts().topicBegins(QUEUE.topic(), 1100, 4000);
        queues.deleteBelow(1500);
        queues.starts().topicBegins(QUEUE.topic(), TopicStarts.OF_THE_LOG, 4000);
        assertThat(queues.topicStarts()).isEmpty();
        assertThat(queues.minOffset(QUEUE)).isEqualTo(3);
    }

    /// After a power failure the index may be ahead of the log, whose end then comes again from the same leader.
    @Test
    void a_deletion_that_is_truncated_and_indexed_again_leaves_the_same_start() throws IOException {
        var queues = open();
        ConsumeQueuesTest.feed(queues, 40);
        queues.starts().topicBegins(QUEUE.topic(), 100, 4000);
        queues.starts().topicDeleted(QUEUE.topic(), 4100);
        queues.fedTo(4200);
        queues.flush();

        queues.truncateAfter(4100);
        queues.starts().topicDeleted(QUEUE.topic(), 4100);
        assertThat(queues.topicStart(QUEUE.topic())).isEqualTo(4100);
    }

    @Test
    void deleting_a_topic_moves_its_start_to_the_deletion() throws IOException {
        var queues = open();
        ConsumeQueuesTest.feed(queues, 40);
        queues.starts().topicBegins(QUEUE.topic(), 100, 4000);
        queues.starts().topicDeleted(QUEUE.topic(), 4000);
        assertThat(queues.topicStart(QUEUE.topic())).isEqualTo(4000);
    }
}
