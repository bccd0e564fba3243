// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.CachedReads;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.environment.NodeId;
import io.trijet.storage.StorageContext;
import io.trijet.storage.StorageMetric;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.SimulatedPageCache;
import io.trijet.world.World;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Consume queues with many queues or files, none of which is in the page cache.
final class AgedQueuesTest {
    private static final long SECOND = 1_000_000_000;

    private final World world = new World(1);
    private final SimulatedNode node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
    private final SimulatedPageCache cache = node.disk().pageCache();
    private final Map<String, Integer> sizes = new HashMap<>();
    private final MemoryBudget budget = MemoryBudget.standard();
    private int queueCount = 200;
    private int retryCount;

    AgedQueuesTest() {
        node.whenFailed(AgedQueuesTest::failed);
        node.start();
    }

    private static void failed(Throwable why) {
        throw new AssertionError(why);
    }

    private StorageContext context() {
        return new StorageContext(
                node.disk(),
                node.lane("a"),
                node.clock(),
                node.meter(),
                size -> sizes.getOrDefault(size.name(), size.standard()));
    }

    private ConsumeQueues open(int runEntries) throws IOException {
        return ConsumeQueues.open(
                context(), new IndexConfig(runEntries, 1L << 40), new IndexMemory(budget), AgedQueuesTest::failed);
    }

    private QueueKey key(int message) {
        return new QueueKey("orders", message % queueCount);
    }

    private void feed(ConsumeQueues queues, int until) throws IOException {
        for (int message = (int) (queues.position() / 100); message < until; message++) {
            queues.append(key(message), message / queueCount, ConsumeQueuesTest.entry(message));
            queues.fedTo(100L * (message + 1));
        }
    }

    private void evict() {
        world.runFor(SECOND);
        cache.coldReadTakes(1_000_000);
        cache.evictAll();
    }

    private interface Preparation {
        boolean isDone(Runnable retry) throws IOException;
    }

    /// Applies the change once it is prepared, with an empty page cache.
    private void prepareThen(Preparation preparation, CachedReads.Step<IOException> change) {
        node.lane("a").post(() -> {
            try {
                if (preparation.isDone(() -> prepareThen(preparation, change))) {
                    cache.evictAll();
                    change.run();
                } else {
                    retryCount++;
                }
            } catch (IOException e) {
                failed(e);
            }
        });
    }

    private void assertBeginsAt(ConsumeQueues queues, int first) {
        var found = IntStream.range(first, first + queueCount)
                .mapToLong(message -> queues.minOffset(key(message)) - message / queueCount);
        assertThat(found.distinct().toArray()).containsExactly(0);
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 1000, 20_000})
    void a_prepared_deletion_waits_for_no_read_and_loads_about_one_block_of_each_queue(int count) throws IOException {
        queueCount = count;
        var queues = open(40_000);
        feed(queues, 130_000);
        queues.flush();
        evict();

        prepareThen(retry -> queues.prepareDeletion(9_012_300, retry), () -> queues.deleteBelow(9_012_300));
        world.runFor(60 * SECOND);

        assertBeginsAt(queues, 90_123);
        assertThat(cache.blockingCount()).isZero();
        assertThat(cache.loadCount()).isBetween(1L, count * 3L / 2);
        assertThat(node.disk().directory("queues").names()).doesNotContain(RunFile.name(0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_startup_prefetches_a_block_of_each_queue(boolean hasTopicStart) throws IOException {
        queueCount = 70;
        try (var queues = open(70_000)) {
            feed(queues, 69_000);
            if (hasTopicStart) queues.starts().topicBegins("orders", 3_012_300, queues.position());
            for (int i = 0; i <= RunFiles.MAX_UNSYNCED; i++) {
                feed(queues, 69_001 + i);
                queues.flush();
            }
            evict();
        }

        var queues = CachedReads.blocking(() -> open(70_000));
        if (!hasTopicStart) CachedReads.blockingStep(() -> queues.deleteBelow(3_012_300));
        world.runFor(SECOND);

        assertBeginsAt(queues, 30_123);
        assertThat(cache.loadCount()).isBetween(70L, 105L);
    }

    @Test
    void a_deletion_is_prepared_again_if_a_merge_replaces_its_file() throws IOException {
        var queues = open(1000);
        feed(queues, 11_500);
        evict();
        prepareThen(retry -> queues.prepareDeletion(123_400, retry), () -> {});
        world.runFor(SECOND);
        feed(queues, 13_500);
        evict();
        assertThat(node.meter().count(StorageMetric.INDEX_RUNS_MERGED)).isPositive();

        prepareThen(retry -> queues.prepareDeletion(123_400, retry), () -> queues.deleteBelow(123_400));
        world.runFor(SECOND);

        assertBeginsAt(queues, 1234);
        assertThat(retryCount).isEqualTo(2);
    }

    @Test
    void prepared_topic_starts_and_log_starts_wait_for_no_read() throws IOException {
        sizes.put("EntryCache.SLOTS", 1);
        var queues = open(1000);
        feed(queues, 1500);
        queues.starts().topicDeleted("orders", 150_000);
        feed(queues, 4500);
        queues.starts().logBegins(170_000, 450_000);
        evict();

        for (long start : List.of(250_000L, 330_000L, 120_000L)) {
            prepareThen(
                    retry -> queues.starts().prepareTopicStarts(Map.of("orders", start), 450_000, retry),
                    () -> queues.starts().topicBegins("orders", start, 450_000));
            world.runFor(SECOND);
            assertBeginsAt(queues, Math.max(1500, (int) start / 100));
        }
        prepareThen(
                retry -> queues.starts().prepareLogStart(450_000, retry),
                () -> queues.starts().logBegins(200_000, 450_000));
        world.runFor(SECOND);

        assertThat(queues.logStart()).isEqualTo(200_000);
        assertThat(cache.blockingCount()).isZero();
    }

    @Test
    void a_prepared_topic_start_waits_for_no_read_of_kept_messages() throws IOException {
        var queues = open(1000);
        for (int i = 0; i < queueCount; i++) queues.append(key(i), 50, ConsumeQueuesTest.entry(1000 + i));
        node.disk().replace("kept", MemorySegment.ofArray(new byte[7]));
        queues.setOlderMessages(new OlderInFile());
        evict();

        prepareThen(
                retry -> queues.starts().prepareTopicStarts(Map.of("orders", 5L), 200_000, retry),
                () -> queues.starts().topicBegins("orders", 5, 200_000));
        world.runFor(SECOND);

        assertBeginsAt(queues, 7 * queueCount);
    }

    /// Kept messages whose first offset is the size of a file, which is read once for each queue.
    private final class OlderInFile implements OlderMessages {
        private final Map<QueueKey, Long> known = new HashMap<>();

        @Override
        public boolean isEmpty() {
            return false;
        }

        @Override
        public long firstOffset(QueueKey queue, long start) {
            try {
                if (!known.containsKey(queue))
                    known.put(queue, node.disk().read("kept").byteSize());
            } catch (IOException e) {
                failed(e);
            }
            return known.getOrDefault(queue, NOTHING);
        }

        @Override
        public void addEntries(QueueKey queue, long queueOffset, int maxCount, List<QueueEntry> found) {}
    }

    @Test
    void merges_of_cold_files_lose_nothing() throws IOException {
        sizes.putAll(Map.of("RunMerger.READ_AHEAD_BYTES", 0, "OpenRuns.MAX_OPEN", 2, "TablePagesCache.MAX_BYTES", 1));
        var queues = open(300);
        var keys = KeyIndex.open(
                context(), new IndexConfig(300, 1 << 30), IndexMemory.standalone(), AgedQueuesTest::failed);
        ConsumeQueuesTest.feed(queues, 4000);
        KeyIndexTest.feed(keys, 4000);
        cache.coldReadTakes(1_000_000);

        for (int i = 0; i < 200; i++) {
            cache.evictAll();
            world.runFor(7_000_000);
        }

        assertThat(node.meter().count(StorageMetric.INDEX_RUNS_MERGED)).isEqualTo(16);
        assertThat(cache.blockingCount()).isZero();
        ConsumeQueuesTest.assertHolds(queues, 0, 4000);
        KeyIndexTest.assertHolds(keys, 4000);
    }

    @Test
    void ten_times_the_files_take_no_more_heap_or_descriptors_and_three_cold_reads_each_at_startup()
            throws IOException {
        sizes.putAll(Map.of("MergeRule.MAX_BYTES", 1024, "OpenRuns.MAX_OPEN", 8, "TablePagesCache.MAX_BYTES", 1024));
        var heapBytes = new HashSet<Long>();
        for (int fileCount : List.of(10, 100)) {
            try (var queues = open(queueCount)) {
                feed(queues, fileCount * queueCount);
                queues.flush();
                evict();
            }
            long before = cache.blockingCount();

            try (var queues = open(queueCount)) {
                assertThat(cache.blockingCount() - before).isLessThanOrEqualTo(3L * fileCount + RunFiles.MAX_UNSYNCED);
                heapBytes.add(budget.usedBytes(MemoryShare.INDEXES));
                assertThat(queues.get(key(199), 0, 1000)).hasSize(fileCount).startsWith(ConsumeQueuesTest.entry(199));
                assertThat(node.disk().openPaths()).hasSize(8);
            }
        }
        assertThat(heapBytes).hasSize(1);
    }

    @Test
    void the_oldest_message_is_unknown_until_it_is_loaded_and_after_older_ones_reappear() throws IOException {
        var queues = open(1000);
        feed(queues, 3500);
        queues.starts().topicBegins("orders", 123_400, 350_000);
        var oldest = new OldestMessage(queues, _ -> true);
        var bounds = new ArrayList<Long>();

        for (int i = 0; i < 4; i++) {
            if (i == 2) queues.starts().topicBegins("orders", 700, 350_000);
            prepareThen(_ -> true, () -> bounds.add(oldest.lowerBound()));
            evict();
        }

        assertThat(bounds).containsExactly(0L, 123_400L, 0L, 700L);
    }
}
