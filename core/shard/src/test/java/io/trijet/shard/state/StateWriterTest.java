// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.storage.Spool;
import io.trijet.world.SimulatedDisk;
import io.trijet.world.World;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StateWriterTest {
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void nested_blocks_get_their_lengths_whenever_the_buffer_grows_or_moves_to_the_spool(int seed) throws IOException {
        var random = new Random(seed);
        var writer = new StateWriter(seed - 1);
        var model = ByteBuffer.allocate(1 << 16);
        var openBlocks = new ArrayDeque<Integer>();
        try (var spool = new Spool(new SimulatedDisk(new World(seed)), _ -> 1_000);
                var arena = Arena.ofConfined()) {
            for (int step = 0; step < 300; step++) {
                switch (random.nextInt(openBlocks.isEmpty() ? 4 : 5)) {
                    case 0 -> writer.moveTo(spool);
                    case 1 -> {
                        long number = random.nextLong();
                        writer.int8(step).int64(number);
                        model.put((byte) step).putLong(number);
                    }
                    case 2 -> {
                        var bytes = new byte[random.nextInt(200)];
                        random.nextBytes(bytes);
                        writer.block(bytes);
                        model.putInt(bytes.length).put(bytes);
                    }
                    case 3 -> {
                        openBlocks.push(writer.begin());
                        assertThat(openBlocks.getFirst())
                                .isEqualTo(model.putInt(0).position());
                    }
                    default -> {
                        int begin = openBlocks.pop();
                        writer.end(begin);
                        model.putInt(begin - Integer.BYTES, model.position() - begin);
                    }
                }
            }
            writer.moveTo(spool);
            assertThat(spool.bytes(arena).toArray(ValueLayout.JAVA_BYTE))
                    .isEqualTo(Arrays.copyOf(model.array(), model.position()));
        }
    }
}
