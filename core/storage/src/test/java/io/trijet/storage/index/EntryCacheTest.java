// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.world.SimulatedDisk;
import io.trijet.world.World;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class EntryCacheTest {
    private static final int TABLE_BYTES = 16;

    /// Runs share sequence numbers, as a merged run does with one that it replaces.
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void the_cache_returns_the_bytes_of_the_file_and_stays_within_a_changing_limit(int seed) throws IOException {
        var random = new Random(seed);
        var disk = new SimulatedDisk(new World(seed));
        var maxBytes = new AtomicLong();
        var cache = new EntryCache(maxBytes::get, _ -> seed * 2 - 1);
        int blockBytes = cache.blockEntries() * EntryLayout.BYTES;
        var runs = new ArrayList<RunFile>();
        for (int i = 0; i < 4; i++) {
            var content = new byte[TABLE_BYTES + (1 + random.nextInt(20)) * EntryLayout.BYTES];
            random.nextBytes(content);
            var file = disk.create("run-" + i, 0);
            file.write(RunFile.HEADER_BYTES, MemorySegment.ofArray(content));
            runs.add(new RunFile(new RunFile.Span(i / 2, 0, 0), file, TABLE_BYTES, true));
        }
        for (int step = 0; step < 300; step++) {
            if (step % 20 == 0) maxBytes.set(random.nextInt(8 * blockBytes));
            int chosen = random.nextInt(runs.size());
            var run = runs.get(chosen);
            var content = MemorySegment.ofArray(disk.bytes("run-" + chosen)).asSlice(RunFile.HEADER_BYTES);
            if (random.nextInt(4) == 0) {
                var table = content.asSlice(0, TABLE_BYTES);
                var pages = new TablePages();
                pages.add(table, new IntSummaryStatistics());
                assertThat(cache.page(run, pages, 0).mismatch(table)).isEqualTo(-1);
            } else {
                long number = random.nextLong(run.dataBytes()) / blockBytes;
                var rest = content.asSlice(TABLE_BYTES + number * blockBytes);
                var block = cache.block(run, number);
                assertThat(block.mismatch(rest.asSlice(0, Math.min(blockBytes, rest.byteSize()))))
                        .isEqualTo(-1);
                assertThat(cache.block(run, number)).isSameAs(block);
            }
            if (random.nextInt(50) == 0) cache.clear();
            assertThat(cache.trim()).isBetween(0L, maxBytes.get());
        }
    }
}
