// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.account;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Tuning;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.DropReason;
import io.trijet.shard.ShardFixture;
import io.trijet.shard.append.PendingAppends;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.message.NextQueueOffsets;
import io.trijet.shard.message.SendCapacity;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateChange.GroupOffset;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class DropTallyTest {
    private static final int GROUPS = 250;
    private static final int QUEUES = 1000;

    /// Each queue had three messages, of which retention has deleted the first.
    @Test
    void deleting_a_topic_with_250_000_offsets_counts_what_each_group_has_not_read() throws IOException {
        var shard = ShardFixture.single();
        var queues = shard.indexes.queues();
        for (int i = 0; i < 3 * QUEUES; i++)
            queues.append(new QueueKey("orders", i % QUEUES), i / QUEUES, new QueueEntry(i, i, 1, 0));
        queues.deleteBelow(QUEUES);
        var offsets = new ArrayList<GroupOffset>();
        for (int i = 0; i < GROUPS * QUEUES; i++)
            offsets.add(new GroupOffset("g" + i / QUEUES, new QueueKey("orders", i % QUEUES), i % 4));
        offsets.add(new GroupOffset("sparse", new QueueKey("orders", 0), 3));
        offsets.add(new GroupOffset("sparse", new QueueKey("orders", QUEUES), 0));
        var watermark = new GroupOffset("sparse", new QueueKey("orders", 1), 0);
        var state = new BrokerState()
                .after(new StateChange.Dropped(
                        Optional.of(new StateChange.OffsetsCommitted(offsets)), List.of(), List.of(watermark)));
        var capacity = new SendCapacity(new PendingAppends(shard.context), () -> false, _ -> null, shard.node.meter());
        var writer = new MessageWriter(
                shard.context, shard.appender, capacity, new NextQueueOffsets(queues, Tuning.STANDARD));
        var tally = new DropTally(state, queues, writer, OwedTopics.ALL_STOPPED);

        tally.topicDeleted("orders");
        var after = state.after(new StateChange.TopicsDeleted(List.of("orders")));

        assertThat(tally.drops())
                .hasSize(2 * GROUPS + 2)
                .contains(
                        Drop.of("g7", "orders", DropReason.RETENTION, 250),
                        Drop.of("g7", "orders", DropReason.DELETION, 1250),
                        Drop.of("sparse", "orders", DropReason.RETENTION, 1),
                        Drop.of("sparse", "orders", DropReason.DELETION, 1998));
        assertThat(after.bytes()).isEqualTo(new BrokerState().bytes());
    }
}
