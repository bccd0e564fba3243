// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CopyIndexTest {
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void the_index_has_the_marks_of_the_latest_runs_and_none_from_before_a_truncation(int seed) {
        record Copy(int run, CopyMark mark) {}
        var random = new Random(seed);
        int maxRuns = 2 * seed - 1;
        var index = new CopyIndex(_ -> maxRuns);
        var model = new TreeMap<Long, Copy>();
        long end = 0;
        for (int run = 0; run < 40; run++) {
            if (!model.isEmpty() && random.nextInt(12) == 0) {
                end = model.firstKey();
                model.clear();
            } else {
                end += random.nextInt(2);
            }
            for (int i = 0, count = 1 + random.nextInt(4); i < count; i++) {
                var mark = new CopyMark("mirror", "broker-a", 0, 100L * run + i);
                index.add(end, mark);
                if (random.nextBoolean()) index.add(end, mark);
                model.put(end++, new Copy(run, mark));
            }
            int evicted = run - maxRuns;
            model.values().removeIf(copy -> copy.run == evicted);
            LongStream.range(end - 40, end + 10)
                    .forEach(offset -> assertThat(index.at(offset).map(found -> found.at(offset)))
                            .isEqualTo(Optional.ofNullable(model.get(offset)).map(Copy::mark)));
        }
    }
}
