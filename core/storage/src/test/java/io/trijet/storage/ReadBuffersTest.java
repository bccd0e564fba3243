// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReadBuffersTest {
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void a_buffer_is_large_enough_has_one_reader_and_is_reused_only_if_small(int seed) {
        var random = new Random(seed);
        int maxKeptBytes = 256;
        var pool = new ReadBuffers(tunable -> tunable.name().endsWith("STEP_BYTES") ? 8 * seed : maxKeptBytes);
        var taken = new ArrayList<MemorySegment>();
        var returned = new ArrayList<MemorySegment>();
        int reusedCount = 0;
        for (int step = 0; step < 300; step++) {
            if (!taken.isEmpty() && random.nextBoolean()) {
                returned.add(taken.remove(random.nextInt(taken.size())));
                pool.release(returned.getLast());
                continue;
            }
            int bytes = 1 + random.nextInt(400);
            var buffer = pool.take(bytes);
            assertThat(buffer.byteSize()).isGreaterThanOrEqualTo(bytes);
            assertThat(taken).doesNotContain(buffer);
            taken.add(buffer);
            if (!returned.remove(buffer)) continue;
            assertThat(buffer.byteSize()).isLessThanOrEqualTo(maxKeptBytes);
            reusedCount++;
        }
        assertThat(reusedCount).isPositive();
    }
}
