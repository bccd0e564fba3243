// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static io.trijet.storage.LogFixture.SEGMENT_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.CachedReads;
import io.trijet.storage.index.TopicStarts;
import io.trijet.storage.kept.KeptExchange.ReceiveResult;
import io.trijet.storage.kept.KeptFetchResponse;
import io.trijet.storage.kept.KeptPoint;
import io.trijet.world.SimulatedDisk;
import io.trijet.world.SimulatedPageCache;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

/// Kept files on a disk whose data is not cached. A read or a deletion that blocks the lane fails the test.
final class ColdKeptFilesTest {
    private static final int SEGMENTS = 24;

    private final KeptFixture test = new KeptFixture(1, SEGMENT_BYTES / 2);
    private final SimulatedPageCache cache = test.fixture.root().pageCache();
    private final SimulatedDisk files = test.fixture.shard().directory("kept");

    ColdKeptFilesTest() throws IOException {
        test.write(600);
        cache.coldReadTakes(1_000_000);
    }

    private void evictOften() {
        test.fixture.world.observe(15_000_000, cache::evictAll);
    }

    private void restart() throws IOException {
        test.fixture.kill();
        CachedReads.blockingStep(test::open);
        cache.evictAll();
    }

    private void assertKeptFrom(int message) throws IOException {
        CachedReads.blockingStep(() -> test.assertKeptFrom(message));
        assertThat(test.fixture.failures).isEmpty();
        assertThat(test.log.damagedRanges()).isEmpty();
    }

    private void deleteSegments() throws IOException {
        test.fixture.on(() -> CachedReads.blockingStep(
                () -> test.queues.starts().logBegins((long) SEGMENTS * SEGMENT_BYTES, test.queues.position())));
        test.deleteSegments(SEGMENTS);
        test.fixture.world.runFor(Duration.ofSeconds(5).toNanos());
        assertThat(test.log.startPosition()).isEqualTo((long) SEGMENTS * SEGMENT_BYTES);
    }

    @Test
    void the_copy_loads_segments_and_not_single_records() throws IOException {
        cache.evictAll();
        deleteSegments();
        assertThat(cache.loadCount()).isBetween(1L, 3L * SEGMENTS);
        assertKeptFrom(0);
    }

    @Test
    void files_are_copied_expired_and_compacted_although_pages_keep_leaving_the_cache() throws IOException {
        long start = test.queues
                .get(KeptFixture.QUEUES.getFirst(), 110)
                .orElseThrow()
                .record();
        evictOften();
        deleteSegments();
        assertThat(files.names()).hasSizeGreaterThan(20);
        assertKeptFrom(0);
        test.fixture.on(() -> CachedReads.blockingStep(
                () -> test.queues.starts().topicBegins("audit", start, test.queues.position())));
        deleteSegments();
        assertThat(files.names()).hasSizeLessThan(8);
        assertKeptFrom(440);
    }

    @Test
    void files_that_one_topic_has_left_are_compacted() throws IOException {
        test.fixture.on(() -> test.queues.starts().topicBegins("logs", 0, test.queues.position()));
        deleteSegments();
        long before = test.kept.bytes();
        test.fixture.on(() -> CachedReads.blockingStep(
                () -> test.queues.starts().topicBegins("logs", TopicStarts.OF_THE_LOG, test.queues.position())));
        for (int i = 0; i < 80; i++) {
            cache.evictAll();
            test.deleteSegments(SEGMENTS);
        }
        assertThat(test.kept.bytes()).isLessThan(before * 2 / 3);
        assertKeptFrom(0);
    }

    @Test
    void a_copy_is_abandoned_if_the_file_that_it_extends_expires_during_a_load() throws IOException {
        var small = new KeptFixture(2, 100L * SEGMENT_BYTES);
        small.write(600);
        small.deleteSegments(2);
        long start = small.queues
                .get(KeptFixture.QUEUES.getFirst(), 20)
                .orElseThrow()
                .record();
        long end = (long) SEGMENTS * SEGMENT_BYTES;
        small.fixture.on(() -> small.queues.starts().logBegins(end, small.queues.position()));
        small.fixture.root().pageCache().coldReadTakes(1_000_000);
        small.fixture.root().pageCache().evictAll();

        small.fixture.on(() -> {
            assertThat(small.keeper.isKeptBelow(end, () -> small.delete(end))).isFalse();
            CachedReads.blockingStep(() -> small.queues.starts().topicBegins("audit", start, small.queues.position()));
            small.keeper.deleteUnserved();
        });
        small.fixture.settle();
        assertThat(small.fixture.shard().directory("kept").names()).isEmpty();
        assertThat(small.log.startPosition()).isEqualTo(2L * SEGMENT_BYTES);

        small.deleteSegments(SEGMENTS);
        assertThat(small.log.startPosition()).isEqualTo(end);
        CachedReads.blockingStep(() -> small.assertKeptFrom(80));
        assertThat(small.fixture.failures).isEmpty();
    }

    @Test
    void a_received_file_is_reported_only_when_those_that_it_replaces_are_gone() throws IOException {
        var other = new KeptFixture(2, 100L * SEGMENT_BYTES);
        other.write(600);
        other.deleteSegments(SEGMENTS);
        deleteSegments();
        var file = (KeptFetchResponse.Piece)
                other.exchange.handleFetch(test.exchange.nextRequest(KeptPoint.NOTHING, 0), 1 << 20, false);
        var left = new ArrayList<String>();
        long loads = cache.loadCount();
        // Until its first cold read, the replica finds nothing in the cache, not even what it has just fsynced.
        test.fixture.world.invariant(() -> {
            if (cache.loadCount() == loads) cache.evictAll();
        });
        test.fixture.on(() -> test.exchange.receive(file, 0, false, result -> {
            assertThat(result).isEqualTo(ReceiveResult.FILE);
            left.addAll(files.names());
        }));
        test.fixture.settle();
        assertThat(cache.loadCount()).isGreaterThan(loads);
        assertThat(left).hasSize(1);
        assertKeptFrom(0);
    }

    @Test
    void cleared_files_do_not_return_although_the_node_stops_before_they_are_deleted() throws IOException {
        deleteSegments();
        cache.evictAll();
        test.fixture.on(test.exchange::clear);
        assertThat(files.names()).hasSizeGreaterThan(20);
        restart();
        assertThat(files.names()).isEmpty();
    }

    @Test
    void a_failed_deletion_stops_the_node() throws IOException {
        deleteSegments();
        test.fixture.on(test.exchange::clear);
        test.fixture.root().faults().failWrites(path -> path.contains("kept/"), 1);
        test.fixture.settle();
        assertThat(test.fixture.failures).hasSize(1);
    }
}
