// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.environment.NodeId;
import io.trijet.environment.Tuning;
import io.trijet.storage.StorageContext;
import io.trijet.storage.StorageMetric;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The indexes of several shards under one small budget, with the default `IndexConfig`, which alone would hold all.
final class IndexMemoryTest {
    private final World world = new World(1);
    private final SimulatedNode node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
    private final MemoryBudget budget = new MemoryBudget(32 << 20);
    private final IndexMemory memory = new IndexMemory(budget);

    IndexMemoryTest() {
        node.start();
    }

    private StorageContext context(int shard) {
        return new StorageContext(node.disk().directory("group-" + shard), node.lane("a"), node.clock(), node.meter());
    }

    private ConsumeQueues queues(int shard, IndexConfig config) throws IOException {
        return ConsumeQueues.open(context(shard), config, memory, IndexMemoryTest::fail);
    }

    private static void fail(IOException failure) {
        throw new UncheckedIOException(failure);
    }

    private static QueueKey key(int queue) {
        return new QueueKey("topic-" + queue / 8, queue % 8);
    }

    private static QueueEntry append(ConsumeQueues queues, int queue) throws IOException {
        var entry = new QueueEntry(queues.position(), queues.position() + 32, 60, queue);
        queues.append(key(queue), queues.maxOffset(key(queue)), entry);
        queues.fedTo(queues.position() + 100);
        return entry;
    }

    private long usedBytes() {
        return budget.usedBytes(MemoryShare.INDEXES);
    }

    @Test
    void the_indexes_of_all_shards_stay_within_the_share_and_release_it() throws IOException {
        var all = new ArrayList<LogIndex>();
        for (int shard = 0; shard < 3; shard++) {
            var queues = queues(shard, IndexConfig.DEFAULT);
            var keys = KeyIndex.open(context(shard), IndexConfig.DEFAULT, memory, IndexMemoryTest::fail);
            var timers = TimerIndex.open(context(shard), IndexConfig.DEFAULT, memory, IndexMemoryTest::fail);
            all.addAll(List.of(queues, keys, timers));
            for (int message = 0; message < 15_000; message++) {
                var entry = append(queues, message % 500);
                keys.append(KeyHash.of("key-" + message), entry.record(), entry.position(), message);
                keys.fedTo(queues.position());
                timers.add(new TimerKey(message, entry.position()));
                timers.fedTo(queues.position());
                if (message % 500 != 0) continue;
                for (var index : all) index.trim();
                assertThat(usedBytes()).isBetween(1L, budget.limitBytes(MemoryShare.INDEXES));
            }
            assertThat(queues.get(key(7), 0, 100)).hasSize(30);
            assertThat(keys.query("key-7", 2, 0, Long.MAX_VALUE)).hasSize(1);
            assertThat(timers.take(9, 100)).hasSize(10);
        }
        all.forEach(LogIndex::close);
        assertThat(usedBytes()).isZero();
    }

    @Test
    void a_queue_that_always_has_a_pending_entry_holds_no_memory_for_the_written_ones() {
        var blocks = new RowBlocks(EntryBuffer.WORDS, Tuning.STANDARD);
        var rows = new LongRows(blocks);
        rows.add(0, 0, 0);
        for (int row = 1; row <= 2_000; row++) {
            rows.add(row, 0, 0);
            rows.dropFirst(1);
            assertThat(rows.get(0, 0)).isEqualTo(row);
            assertThat(blocks.usedBytes()).isLessThan(200);
        }
        rows.dropFirst(1);
        assertThat(blocks.usedBytes()).isZero();
    }

    @Test
    void new_queues_are_admitted_until_those_of_all_shards_fill_their_part() throws IOException {
        var first = queues(0, IndexConfig.DEFAULT);
        var second = queues(1, IndexConfig.DEFAULT);
        append(second, 0);
        long admitted = IntStream.range(0, 20_000)
                .filter(queue -> first.admit(key(queue), budget::heapBytes))
                .count();
        assertThat(admitted).isBetween(9_000L, 10_000L);
        assertThat(second.admit(key(20_000), budget::heapBytes)).isFalse();
        assertThat(second.admit(key(0), budget::heapBytes)).as("has a message").isTrue();
        assertThat(first.admit(key(1), budget::heapBytes)).as("is expected").isTrue();
        first.starts().topicDeleted(key(0).topic(), 0);
        first.fedTo(100);
        assertThat(second.admit(key(20_000), () -> budget.heapBytes() / 2))
                .as("with a smaller replica")
                .isFalse();
        assertThat(second.admit(key(20_000), budget::heapBytes)).isTrue();
    }

    /// A queue that is recreated between two runs, and continues its offsets, changes its place in the tables.
    @Test
    void tables_of_many_pages_find_every_entry_after_deletions_merges_cuts_and_restarts() throws IOException {
        var config = new IndexConfig(300, 1 << 30);
        var queues = queues(0, config);
        var random = new Random(1);
        var stored = new ArrayList<QueueEntry>();
        for (int round = 0; round < 12; round++) {
            var deleted = key(8 * round).topic();
            queues.starts().topicDeleted(deleted, queues.position());
            stored.removeIf(entry -> key(entry.tagHash()).topic().equals(deleted));
            for (int i = 0; i < 2; i++) {
                queues.fedTo(queues.position() + 100);
                queues.starts().logBegins(queues.position(), queues.position());
            }
            for (int i = 0; i < 1_000; i++) stored.add(append(queues, random.nextInt(400)));
            world.runFor(Duration.ofSeconds(5).toNanos());
            long cut = queues.position() - 100L * random.nextInt(500);
            long start = queues.position() / 4;
            queues.truncateAfter(cut);
            stored.removeIf(entry -> entry.record() >= cut || entry.record() < start);
            if (round % 3 == 2) {
                queues.flush();
                queues.close();
                queues = queues(0, config);
            }
            queues.deleteBelow(start);
            assertHoldsFrom(queues, stored);
        }
        assertThat(node.meter().count(StorageMetric.INDEX_RUNS_MERGED)).isPositive();
    }

    /// Each queue ends with its entries among `stored`.
    private static void assertHoldsFrom(ConsumeQueues queues, List<QueueEntry> stored) throws IOException {
        for (var entries : stored.stream()
                .collect(Collectors.groupingBy(QueueEntry::tagHash))
                .values()) {
            var key = key(entries.getFirst().tagHash());
            var found = queues.get(key, queues.minOffset(key), stored.size());
            assertThat(found).as("%s", key).endsWith(entries.toArray(QueueEntry[]::new));
        }
    }
}
