// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LogTimelineTest {
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void downsampling_overestimates_an_age_by_at_most_a_tenth_and_never_underestimates_it(int seed) {
        var random = new Random(seed);
        var timeline = new LogTimeline();
        var nanos = new long[1_800];
        var ends = new long[nanos.length];
        timeline.note(0, 0);
        for (int now = 1; now < nanos.length; now++) {
            nanos[now] = nanos[now - 1] + random.nextInt(500, 1_500);
            ends[now] = Math.max(0, ends[now - 1] + (random.nextInt(100) == 0 ? -300 : random.nextInt(100)));
            for (int before = now - 1; ends[before] > ends[now]; before--) ends[before] = ends[now];
            timeline.note(nanos[now], ends[now]);
            if (now % 10 > 0) continue;

            long position = random.nextLong(ends[now] + 1);
            int sample = now;
            while (ends[sample] > position) sample--;
            long age = nanos[now] - nanos[sample];
            assertThat(nanos[now] - timeline.nanosBefore(position)).isBetween(age, age + age / 10);
        }
    }
}
