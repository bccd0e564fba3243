// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.NodeId;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tuning;
import io.trijet.storage.StorageContext;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Reads of the indexes give the same results if they are aborted, and only the data of the last load is cached.
final class ColdIndexReadsTest {
    private static final IndexConfig SMALL = new IndexConfig(1000, 1 << 30);

    private final World world = new World(1);
    private final SimulatedNode node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
    private final StorageContext context;
    private int roundCount;

    ColdIndexReadsTest() throws IOException {
        node.start();
        context = new StorageContext(node.disk().directory("group-0"), node.lane("a"), node.clock(), node.meter());
        node.disk().pageCache().coldReadTakes(1_000_000);
    }

    private static void failed(IOException why) {
        throw new UncheckedIOException(why);
    }

    private StorageContext withSizes(Map<String, Integer> sizes) {
        Tuning tuning = size -> sizes.getOrDefault(size.name(), size.standard());
        return new StorageContext(context.disk(), context.lane(), node.clock(), node.meter(), tuning);
    }

    private void evict() {
        world.runFor(1_000_000_000);
        node.disk().pageCache().evictAll();
    }

    private void retry(CachedReads.Step<IOException> step) throws IOException {
        while (true) {
            try {
                CachedReads.attemptStep(step);
                return;
            } catch (ColdReadException cold) {
                assertThat(++roundCount).as("rounds of loads").isLessThan(1000);
                node.disk().pageCache().evictAll();
                cold.load(context.lane(), ReadPriority.CLIENT, () -> {});
                world.runFor(100_000_000);
            }
        }
    }

    @Test
    void a_queue_cursor_skips_no_message() throws IOException {
        var queues = ConsumeQueues.open(context, SMALL, IndexMemory.standalone(), ColdIndexReadsTest::failed);
        var queue = new QueueKey("orders", 0);
        for (long i = 0; i < 3500; i++) {
            queues.append(queue, i, new QueueEntry(100 * i, 100 * i + 32, 60, 0));
            queues.fedTo(100 * i + 100);
        }
        var cursor = new QueueCursor(queues, queue, 0, Long.MAX_VALUE, 1);
        evict();

        for (long i = 0; i < 3500; i++) {
            assertThat(cursor.entry().record()).isEqualTo(100 * i);
            retry(cursor::advance);
        }

        assertThat(cursor.hasNext()).isFalse();
        assertThat(roundCount).isPositive();
    }

    @Test
    void a_queue_cursor_advances_although_its_read_ahead_spans_many_files() throws IOException {
        var tuned = withSizes(Map.of("MergeRule.FANOUT", 1000, "EntryCache.SLOTS", 2));
        var config = new IndexConfig(2, 1 << 30);
        var queues = ConsumeQueues.open(tuned, config, IndexMemory.standalone(), ColdIndexReadsTest::failed);
        var queue = new QueueKey("orders", 0);
        for (long i = 0; i < 100; i++) {
            queues.append(queue, i, new QueueEntry(100 * i, 100 * i + 32, 60, 0));
            queues.fedTo(100 * i + 100);
            world.runFor(100_000_000);
        }
        var cursor = new QueueCursor(queues, queue, 0, Long.MAX_VALUE, 1);
        evict();

        for (long i = 0; i < 100; i++) {
            assertThat(cursor.entry().record()).isEqualTo(100 * i);
            retry(cursor::advance);
        }

        assertThat(cursor.hasNext()).isFalse();
    }

    @Test
    void a_search_by_position_ends_although_the_queue_grows_during_each_load() throws IOException {
        var config = new IndexConfig(100_000, 1 << 30);
        var queues = ConsumeQueues.open(context, config, IndexMemory.standalone(), ColdIndexReadsTest::failed);
        var queue = new QueueKey("orders", 0);
        append(queues, queue, 50_000);
        queues.flush();
        evict();

        for (long found = -1; found < 0; ) {
            try {
                found = CachedReads.attempt(() -> PositionSearch.firstAtOrAbove(queues, queue, 0, 1_234_500));
                assertThat(found).isEqualTo(12_345);
            } catch (ColdReadException cold) {
                assertThat(++roundCount).as("rounds of loads").isLessThan(30);
                cold.load(context.lane(), ReadPriority.CLIENT, () -> {});
                world.runFor(10_000_000);
                append(queues, queue, 200);
            }
        }
    }

    @Test
    void a_search_by_position_finds_every_offset_of_every_range() throws IOException {
        var queues = ConsumeQueues.open(context, SMALL, IndexMemory.standalone(), ColdIndexReadsTest::failed);
        var queue = new QueueKey("orders", 0);
        for (long end = 0; end < 20; end++) {
            for (long first = 0; first <= end; first++)
                for (long wanted = 0; wanted <= end + 1; wanted++)
                    assertThat(PositionSearch.firstAtOrAbove(queues, queue, first, 100 * wanted))
                            .isEqualTo(Math.clamp(wanted, first, end));
            append(queues, queue, 1);
        }
    }

    @Test
    void a_search_by_position_ends_although_each_load_evicts_the_previous_ones() throws IOException {
        var queues = ConsumeQueues.open(
                withSizes(Map.of("EntryCache.SLOTS", 2)),
                new IndexConfig(100_000, 1 << 30),
                IndexMemory.standalone(),
                ColdIndexReadsTest::failed);
        var queue = new QueueKey("orders", 0);
        append(queues, queue, 50_000);
        queues.flush();
        evict();
        var search = new PositionSearch(queues, queue, 1_234_500);

        retry(() -> assertThat(search.firstFrom(0)).isEqualTo(12_345));

        assertThat(roundCount).isBetween(5, 30);
    }

    @Test
    void a_continued_search_by_position_follows_every_change_of_its_queue() throws IOException {
        var queues = ConsumeQueues.open(context, SMALL, IndexMemory.standalone(), ColdIndexReadsTest::failed);
        var queue = new QueueKey("orders", 0);
        var search = new PositionSearch(queues, queue, 5_000);
        assertThat(search.firstFrom(0)).isZero();

        append(queues, queue, 20);
        assertThat(search.firstFrom(0)).isEqualTo(20);
        append(queues, queue, 80);
        assertThat(search.firstFrom(0)).isEqualTo(50);
        assertThat(search.firstFrom(70)).isEqualTo(70);
        assertThat(search.firstFrom(0)).isEqualTo(50);

        // The offsets from 30 on now belong to records above the position.
        queues.truncateAfter(3_000);
        for (long i = 30; i < 100; i++) queues.append(queue, i, new QueueEntry(200 * i, 200 * i + 32, 60, 0));
        queues.fedTo(20_000);
        assertThat(search.firstFrom(0)).isEqualTo(30);
    }

    private static void append(ConsumeQueues queues, QueueKey queue, int count) throws IOException {
        long end = queues.maxOffset(queue) + count;
        for (long i = end - count; i < end; i++) queues.append(queue, i, new QueueEntry(100 * i, 100 * i + 32, 60, 0));
        queues.fedTo(100 * end);
    }

    @Test
    void a_key_search_finds_each_hit_once_and_loads_its_files_in_parallel() throws IOException {
        var keys = KeyIndex.open(context, SMALL, IndexMemory.standalone(), ColdIndexReadsTest::failed);
        KeyIndexTest.feed(keys, 7700);
        var expected = keys.query("topic#3", 2000, 0, Long.MAX_VALUE);
        evict();

        var search = keys.search("topic#3", 2000, 0, Long.MAX_VALUE, 0);
        retry(search::step);

        assertThat(search.found()).hasSize(1100).isEqualTo(expected);
        assertThat(roundCount).isEqualTo(2);
    }

    @Test
    void every_timer_is_visited_scanned_and_taken_once() throws IOException {
        var timers = TimerIndex.open(context, SMALL, IndexMemory.standalone(), ColdIndexReadsTest::failed);
        var expected = new TreeSet<TimerKey>();
        for (long i = 0; i < 3500; i++) {
            var timer = new TimerKey(i * 7919 % 1000, 100 * i);
            expected.add(timer);
            timers.add(timer);
            timers.fedTo(100 * i + 100);
            if (i % 500 == 0) evict();
        }
        var visited = new ArrayList<TimerKey>();
        var scanned = new ArrayList<TimerKey>();
        var taken = new ArrayList<TimerKey>();

        for (var cursor = new TimerCursor(timers); !cursor.isOver(); )
            retry(() -> cursor.next().ifPresent(visited::add));
        for (var scan = timers.below(Long.MAX_VALUE); !scan.isOver(); ) retry(() -> scanned.addAll(scan.next(100)));
        while (timers.nextDueMillis().isPresent()) retry(() -> taken.addAll(timers.take(Long.MAX_VALUE, 100)));

        assertThat(visited).isEqualTo(taken).isEqualTo(List.copyOf(expected));
        assertThat(scanned.stream().sorted().toList()).isEqualTo(visited);
        assertThat(node.disk().pageCache().blockingCount()).isZero();
    }
}
