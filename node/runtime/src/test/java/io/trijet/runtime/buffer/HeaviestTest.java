// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.buffer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HeaviestTest {
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void the_fewest_and_largest_holders_that_free_enough_are_chosen(int seed) {
        var random = new Random(seed);
        for (int count = 0; count < 60; count++) {
            var held = random.longs(count, 0, 50).boxed().toList();
            long total = held.stream().mapToLong(Long::longValue).sum();
            long limit = 64L * random.nextInt(20);
            var expected = new ArrayList<Long>();
            long left = total;
            for (long bytes : held.stream().sorted().toList().reversed()) {
                if (total <= limit || left <= limit / 64 * 63) break;
                expected.add(bytes);
                left -= bytes;
            }
            assertThat(Heaviest.of(held, Long::longValue, total, limit)).isEqualTo(expected);
        }
    }
}
