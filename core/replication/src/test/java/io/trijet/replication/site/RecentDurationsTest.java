// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.site;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RecentDurationsTest {
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void the_median_is_that_of_the_last_five_samples_once_there_are_three(int seed) {
        var random = new Random(seed);
        var durations = new RecentDurations();
        var model = new ArrayList<Long>();
        for (int step = 0; step < 200; step++) {
            if (random.nextInt(15) == 0) {
                durations.clear();
                model.clear();
            } else {
                model.add(random.nextLong(100));
                durations.add(model.getLast());
            }
            var last = model.reversed().stream().limit(5).sorted().toList();
            assertThat(durations.median())
                    .isEqualTo(last.size() < 3 ? RecentDurations.UNKNOWN : last.get(last.size() / 2));
        }
    }
}
