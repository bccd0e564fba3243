// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GrowingBytesTest {
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void the_buffer_behaves_like_a_byte_array_output_stream(int seed) {
        var random = new Random(seed);
        var buffer = new GrowingBytes();
        var model = new ByteArrayOutputStream();
        for (int step = 0; step < 100; step++) {
            if (random.nextInt(30) == 0) {
                buffer.clear();
                model.reset();
            }
            var bytes = new byte[random.nextBoolean() ? 1024 : random.nextInt(64)];
            random.nextBytes(bytes);
            buffer.next(bytes.length).copyFrom(MemorySegment.ofArray(bytes));
            model.writeBytes(bytes);
            assertThat(buffer.bytes().toArray(ValueLayout.JAVA_BYTE)).isEqualTo(model.toByteArray());
        }
    }
}
