// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SampleRingTest {
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void sums_are_those_of_the_last_samples(int seed) {
        var random = new Random(seed);
        int max = seed * seed;
        var ring = SampleRing.NONE;
        var model = new ArrayDeque<long[]>();
        for (int step = 0; step < 200; step++) {
            var sample = new long[4];
            Arrays.setAll(
                    sample,
                    _ -> random.nextBoolean() ? 128L * random.nextInt(2) : random.nextLong() >>> random.nextInt(1, 64));
            if (sample[0] == 0) Arrays.fill(sample, 0);
            ring = ring.with(sample, max);
            model.add(sample);
            if (model.size() > max) model.remove();

            var expected = new long[sample.length];
            for (var kept : model) Arrays.setAll(expected, i -> expected[i] + kept[i]);
            var sums = new long[sample.length];
            ring.addTo(sums);
            assertThat(sums).isEqualTo(expected);
            assertThat(ring.count()).isEqualTo(model.size());
        }
    }
}
