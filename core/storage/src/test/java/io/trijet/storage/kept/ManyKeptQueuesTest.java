// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.NodeId;
import io.trijet.environment.Tuning;
import io.trijet.storage.StorageContext;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.IndexConfig;
import io.trijet.storage.index.IndexMemory;
import io.trijet.storage.index.OlderMessages;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

/// The memory that copying the messages of many queues takes.
final class ManyKeptQueuesTest {
    private static final int QUEUES = 10_000;
    private static final long END = 1L << 30;

    private final World world = new World(1);
    private final SimulatedNode node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));

    ManyKeptQueuesTest() {
        node.start();
    }

    /// The queues take turns in the log.
    private static QueueEntry entry(int queueId, long queueOffset) {
        long record = 128 * (queueOffset * QUEUES + queueId);
        return new QueueEntry(record, record + 32, 90, 0);
    }

    private static final class CountedEntries implements OlderMessages {
        int readCount;

        @Override
        public boolean isEmpty() {
            return false;
        }

        @Override
        public long firstOffset(QueueKey queue, long start) {
            return 0;
        }

        @Override
        public void addEntries(QueueKey queue, long queueOffset, int maxCount, List<QueueEntry> found) {
            for (int i = 0; i < maxCount; i++) found.add(entry(queue.queueId(), queueOffset + i));
            readCount += maxCount;
        }
    }

    @Test
    void many_queues_share_one_read_ahead() throws IOException, ColdReadException {
        assertThat(entriesAhead(QUEUES)).isLessThan(5 * QUEUES);
    }

    @Test
    void few_queues_are_read_far_ahead() throws IOException, ColdReadException {
        assertThat(entriesAhead(500)).isGreaterThan(50 * 500);
    }

    /// Returns how many entries are in memory after 25 messages of each queue were copied.
    private int entriesAhead(int queueCount) throws IOException, ColdReadException {
        var context = new StorageContext(node.disk(), node.lane("shard"), node.clock(), node.meter());
        var ends = new TreeMap<QueueKey, Long>();
        var wanted = new TreeMap<QueueKey, KeptQueues.Offsets>();
        for (int i = 0; i < queueCount; i++) ends.put(new QueueKey("audit", i), 100L);
        ends.forEach((queue, end) -> wanted.put(queue, new KeptQueues.Offsets(0, end)));
        var entries = new CountedEntries();
        try (var queues =
                ConsumeQueues.open(context, IndexConfig.DEFAULT, IndexMemory.standalone(), Assertions::fail)) {
            queues.resetTo(END, ends);
            queues.starts().topicBegins("audit", 0, END);
            queues.setOlderMessages(entries);
            var order = new CopyOrder(queues, wanted, END, Tuning.STANDARD);
            for (int i = 0; i < 25 * queueCount; i++) {
                while (!order.isReady()) order.readMore();
                order.remove();
            }
        }
        return entries.readCount - 25 * queueCount;
    }

    @Test
    void the_entries_of_a_queue_leave_little_memory_unused() {
        var rows = new GrowingBytes();
        for (int count = 1; count <= 5000; count++) {
            var array = (byte[]) rows.next(24).heapBase().orElseThrow();
            assertThat(array.length).isLessThanOrEqualTo(30 * count);
        }
    }

    @Test
    void a_queue_with_one_message_takes_little_memory_in_a_new_file() throws IOException {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        var draft = new KeptDraft(node.disk(), 0, KeyReader.NONE, Tuning.STANDARD);
        draft.message(new QueueKey("audit", 0), 0, entry(0, 0));
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 1; i <= QUEUES; i++) draft.message(new QueueKey("audit", i), 0, entry(i, 0));
        assertThat((threads.getCurrentThreadAllocatedBytes() - before) / QUEUES).isLessThan(800);
        draft.abort();
    }
}
