// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.environment.NodeId;
import io.trijet.environment.Tuning;
import io.trijet.storage.StorageContext;
import io.trijet.storage.index.IndexMemory;
import io.trijet.storage.index.OlderMessages;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Memory, opening and searches with many kept files. The files have an index, and no records.
final class ManyKeptFilesTest {
    private static final int RANGE_BYTES = 1 << 20;

    private final World world = new World(1);
    private final SimulatedNode node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
    private final MemoryBudget budget = MemoryBudget.standard();
    /// The position of each message, by queue and offset.
    private final Map<QueueKey, List<Long>> positions = new TreeMap<>();

    private int fileCount;

    ManyKeptFilesTest() {
        node.start();
    }

    private void writeFiles(int until, IntFunction<IntStream> queuesOfFile) throws IOException {
        var disk = node.disk().directory(KeptMessages.DIRECTORY);
        for (; fileCount < until; fileCount++) {
            long position = (long) fileCount * RANGE_BYTES;
            var draft = new KeptDraft(disk, position, KeyReader.NONE, Tuning.STANDARD);
            for (int number : queuesOfFile.apply(fileCount).toArray()) {
                var queue = new QueueKey("audit-topic-" + number / 8, number % 8);
                var all = positions.computeIfAbsent(queue, _ -> new ArrayList<>());
                position += 128;
                draft.message(queue, all.size(), new QueueEntry(position, position + 64, 10, 0));
                all.add(position);
            }
            assertThat(draft.writeKeys()).isFalse();
            try (var file = draft.end((fileCount + 1L) * RANGE_BYTES)) {
                file.fsync();
            }
            disk.rename(KeptDraft.NAME, KeptFile.name(fileCount));
        }
    }

    private KeptMessages open() throws IOException {
        var context = new StorageContext(node.disk(), node.lane("shard"), node.clock(), node.meter());
        return KeptMessages.open(context, KeyReader.NONE, new IndexMemory(budget));
    }

    private long usedBytes() {
        return budget.usedBytes(MemoryShare.INDEXES);
    }

    @Test
    void a_file_of_800_queues_takes_at_most_100_bytes_and_its_table_is_cached_within_a_bound() throws IOException {
        writeFiles(8, _ -> IntStream.range(0, 800));
        long young;
        try (var _ = open()) {
            young = usedBytes();
        }
        writeFiles(80, _ -> IntStream.range(0, 800));
        try (var kept = open()) {
            assertThat(usedBytes() - young).isBetween(1L, 72 * 100L);
            assertThat(kept.queues(_ -> 0).get(new QueueKey("audit-topic-7", 3), 0, 100))
                    .hasSize(80);
            assertThat(usedBytes() - young).isBetween(1L << 19, 1100L << 10);
        }
        assertThat(usedBytes()).isZero();
    }

    @Test
    void opening_takes_three_cold_reads_per_file_and_a_search_reads_few_tables() throws IOException {
        writeFiles(256, _ -> IntStream.range(0, 16));
        var cache = node.disk().pageCache();
        cache.coldReadTakes(1_000_000);
        cache.evictAll();
        try (var kept = open()) {
            long opening = cache.blockingCount();
            assertThat(opening).isLessThanOrEqualTo(3 * 256);
            assertThat(cache.loadCount()).as("prefetched").isGreaterThan(200);
            world.runFor(Duration.ofSeconds(1).toNanos());
            cache.evictAll();
            assertThat(kept.queues(_ -> 0).get(new QueueKey("audit-topic-1", 3), 201, 1))
                    .hasSize(1);
            assertThat(cache.blockingCount() - opening).isLessThanOrEqualTo(21);
        }
    }

    @Test
    void messages_of_sporadic_queues_are_found_from_any_start() throws IOException {
        var random = world.random("queues");
        writeFiles(
                100,
                _ -> IntStream.range(0, 60).map(i -> i % 20).filter(queue -> random.nextInt(1 + queue * queue) == 0));
        try (var kept = open()) {
            for (int i = 0; i < 100; i++) {
                long start = (long) random.nextInt(101) * RANGE_BYTES + random.nextInt(1000);
                var queues = kept.queues(_ -> start);
                positions.forEach((queue, all) -> {
                    int first = (int)
                            all.stream().filter(position -> position < start).count();
                    assertThat(queues.firstOffset(queue, start))
                            .isEqualTo(first < all.size() ? first : OlderMessages.NOTHING);
                    int offset = random.nextInt(first, all.size() + 1);
                    assertThat(queues.get(queue, offset, 5).stream().map(QueueEntry::record))
                            .containsExactlyElementsOf(all.subList(offset, Math.min(all.size(), offset + 5)));
                });
            }
            ExpiredKeptFiles.delete(kept, _ -> Long.MAX_VALUE);
            assertThat(usedBytes()).isZero();
        }
    }

    @Test
    void a_lost_table_hides_no_message_of_the_other_files_and_expires_none_of_its_own() throws IOException {
        writeFiles(9, _ -> IntStream.of(0, 0));
        var queue = new QueueKey("audit-topic-0", 0);
        try (var kept = open()) {
            node.disk().directory(KeptMessages.DIRECTORY).truncate(KeptFile.name(4), KeptShape.BYTES);
            var queues = kept.queues(_ -> 0);
            assertThat(queues.get(queue, 0, 100)).hasSize(8);
            assertThat(queues.get(queue, 10, 100)).hasSize(8);
            assertThat(queues.firstOffset(queue, 4L * RANGE_BYTES + 1)).isEqualTo(8);
            assertThat(kept.damage().damaged()).containsExactly(kept.files().get(4));
        }
    }
}
