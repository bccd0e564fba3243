// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TailBufferTest {
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void the_buffer_holds_the_tail_of_the_appended_bytes_while_it_moves_grows_and_shrinks(int seed) {
        var random = new Random(seed);
        var log = new byte[200_000];
        random.nextBytes(log);
        int usualBytes = 64 * seed;
        int written = 0;
        int end = 0;
        try (var buffer = new TailBuffer(usualBytes, 0)) {
            for (int step = 0; step < 200; step++) {
                switch (random.nextInt(10)) {
                    case 0 -> {
                        written = random.nextInt(end + 1);
                        end = written;
                        buffer.beginAt(end);
                    }
                    case 1, 2, 3, 4 -> {
                        written = end;
                        buffer.wrote();
                    }
                    default -> {
                        int size = 1 + random.nextInt(random.nextInt(8) == 0 ? 3 * usualBytes : usualBytes / 2);
                        assertThat(buffer.hasRoom(size)).isEqualTo(end - written + size <= usualBytes);
                        buffer.append(MemorySegment.ofArray(log).asSlice(end, size));
                        end += size;
                    }
                }
                assertThat(buffer.start()).isEqualTo(written);
                assertThat(buffer.end()).isEqualTo(end);
                int first = end;
                while (buffer.holds(first - 1L)) first--;
                assertThat(first).isLessThanOrEqualTo(written);
                assertThat(buffer.from(first, end - first).toArray(ValueLayout.JAVA_BYTE))
                        .isEqualTo(Arrays.copyOfRange(log, first, end));
            }
        }
    }
}
