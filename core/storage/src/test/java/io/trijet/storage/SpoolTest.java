// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.world.SimulatedDisk;
import io.trijet.world.World;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SpoolTest {
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void a_spool_behaves_like_a_byte_array_on_the_heap_and_in_its_file(int seed) throws IOException {
        var random = new Random(seed);
        var disk = new SimulatedDisk(new World(seed));
        int maxHeapBytes = 100 * seed;
        var model = new byte[0];
        try (var arena = Arena.ofConfined()) {
            var spool = new Spool(disk, _ -> maxHeapBytes);
            for (int step = 0; step < 200; step++) {
                if (random.nextInt(20) == 0) {
                    spool.close();
                    model = new byte[0];
                }
                var bytes = new byte[random.nextInt(150)];
                random.nextBytes(bytes);
                int at = random.nextBoolean() ? model.length : random.nextInt(model.length + 1);
                spool.write(at, MemorySegment.ofArray(bytes));
                model = Arrays.copyOf(model, Math.max(model.length, at + bytes.length));
                System.arraycopy(bytes, 0, model, at, bytes.length);

                assertThat(spool.bytes(arena).toArray(ValueLayout.JAVA_BYTE)).isEqualTo(model);
                assertThat(disk.openPaths()).hasSize(model.length > maxHeapBytes ? 1 : 0);
                assertThat(disk.names()).isEmpty();
            }
        }
    }
}
