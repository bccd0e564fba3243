// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static io.trijet.storage.LogFixture.SEGMENT_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.MemoryBudget;
import io.trijet.storage.index.IndexMemory;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The shards of a node take turns at writing kept files, whose indexes are on the heap meanwhile. Each shard here has
/// its own virtual time, so it stands still while another one runs.
final class ConcurrentKeptCopiesTest {
    private static final int SEGMENTS = 6;
    private static final long END = (long) SEGMENTS * SEGMENT_BYTES;

    private IndexMemory memory = IndexMemory.standalone();

    private KeptFixture shard() throws IOException {
        var shard = new KeptFixture(1, SEGMENT_BYTES, memory);
        shard.write(200);
        return shard;
    }

    /// Returns a shard that is in the middle of its first file.
    private KeptFixture writingShard() throws IOException {
        var shard = shard();
        var cache = shard.fixture.node.disk().pageCache();
        cache.coldReadTakes(1_000_000);
        cache.evictAll();
        shard.fixture.on(() -> shard.keeper.isKeptBelow(END, () -> {}));
        var files = shard.fixture.shard().directory("kept");
        assertThat(shard.fixture.world.runUntil(() -> files.names().contains("writing"), 1_000_000_000))
                .isTrue();
        return shard;
    }

    private static long filesWritten(KeptFixture shard) {
        return shard.fixture.meter().count(StorageMetric.KEPT_FILES_WRITTEN);
    }

    @ParameterizedTest
    @CsvSource({"64, 1", "479, 1", "480, 2"})
    void the_heap_limits_the_files_that_are_written_at_once(long mebibytes, int count) throws IOException {
        memory = new IndexMemory(new MemoryBudget(mebibytes << 20));
        for (int i = 0; i < count; i++) writingShard();
        var waiting = shard();

        waiting.deleteSegments(SEGMENTS);

        assertThat(waiting.fixture.shard().directory("kept").names()).isEmpty();
        assertThat(waiting.log.startPosition()).isZero();
    }

    @Test
    void a_long_copy_lets_a_waiting_shard_write_after_each_file() throws IOException {
        var first = writingShard();
        var second = shard();
        second.deleteSegments(SEGMENTS);

        for (int round = 1; round <= 2; round++) {
            first.fixture.settle();
            second.fixture.settle();
            assertThat(filesWritten(first)).isEqualTo(round);
            assertThat(filesWritten(second)).isEqualTo(round);
        }
    }

    @Test
    void an_aborted_copy_gives_up_its_turn_whether_it_writes_or_waits() throws IOException {
        var writing = writingShard();
        var waiting = shard();
        var last = shard();
        waiting.deleteSegments(SEGMENTS);
        last.deleteSegments(SEGMENTS);

        writing.fixture.on(writing.keeper::forget);
        waiting.fixture.on(waiting.keeper::close);
        waiting.fixture.settle();
        last.fixture.settle();

        assertThat(last.log.startPosition()).isEqualTo(END);
        last.assertKeptFrom(0);
    }
}
