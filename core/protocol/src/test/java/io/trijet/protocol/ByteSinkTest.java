// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ByteSinkTest {
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void a_byte_sink_behaves_like_a_large_byte_buffer(int seed) {
        var random = new Random(seed);
        for (int capacity = 0; capacity < 20; capacity++) {
            var sink = new ByteSink(capacity);
            var model = ByteBuffer.allocate(4096);
            for (int step = 0; step < 30; step++) {
                change(sink, model, random);
                assertThat(sink.toSegment().toArray(ValueLayout.JAVA_BYTE))
                        .isEqualTo(Arrays.copyOf(model.array(), model.position()));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"65536, 65536", "65537, 0"})
    void only_an_array_of_limited_size_is_retained(int capacity, int retained) {
        var sink = new ByteSink(capacity);
        sink.clear();
        assertThat(sink.bytes()).hasSize(retained);
    }

    private static void change(ByteSink sink, ByteBuffer model, Random random) {
        long number = random.nextInt(20) == 0 ? Long.MIN_VALUE : random.nextLong() >> random.nextInt(64);
        var bytes = new byte[1 + random.nextInt(100)];
        random.nextBytes(bytes);
        switch (random.nextInt(8)) {
            case 0 -> {
                sink.putShort((int) number);
                model.putShort((short) number);
            }
            case 1 -> {
                sink.putInt((int) number);
                model.putInt((int) number);
            }
            case 2 -> {
                sink.putDecimal(number);
                model.put(StandardCharsets.UTF_8.encode(Long.toString(number)));
            }
            case 3 -> {
                int codePoint = List.of(0x80, 0x800, 0x10000, 0x10FFFF).get(random.nextInt(4)) - random.nextInt(2);
                sink.putCodePoint(codePoint);
                model.put(StandardCharsets.UTF_8.encode(Character.toString(codePoint)));
            }
            case 4 -> {
                sink.put(MemorySegment.ofArray(bytes));
                model.put(bytes);
            }
            case 5 -> {
                sink.put(bytes, 1, bytes.length - 1);
                model.put(bytes, 1, bytes.length - 1);
            }
            case 6 -> {
                var last = List.of("", "\177", "\u0080", "\u4e2d", "\ud83d\ude00", "\ud83d")
                        .get(random.nextInt(6));
                var text = "a".repeat(bytes.length - 1) + last;
                sink.putUtf8(text);
                model.put(text.getBytes(StandardCharsets.UTF_8));
            }
            default -> {
                model.position(random.nextInt(model.position() + 1));
                sink.truncate(model.position());
            }
        }
    }
}
