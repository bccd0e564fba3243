// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.world.SimulatedDisk;
import io.trijet.world.World;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RunHistoryTest {
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2})
    void the_latest_runs_since_the_last_skip_are_remembered(int seed) throws IOException {
        var random = new Random(seed);
        var disk = new SimulatedDisk(new World(seed));
        var ids = new HashMap<Long, Long>();
        long first = 1;
        long last = 0;
        for (int start = 0; start < RunHistory.MAX_KEPT + 60; start++) {
            var runs = RunHistory.begin(disk, "d", random);
            ids.put(++last, runs.runId());
            if (start < 30 && random.nextInt(10) == 0) {
                long known = last + random.nextInt(-3, 4);
                runs.skip(known, random);
                last = Math.max(last, known) + 1;
                first = last;
                ids.put(last, runs.runId());
            }
            first = Math.max(first, last + 1 - RunHistory.MAX_KEPT);
            assertThat(runs.run()).isEqualTo(last);
            for (long run : List.of(first - 1, first, random.nextLong(last + 2))) {
                assertThat(runs.hasSeen(run, ids.getOrDefault(run, 0L))).isEqualTo(first <= run && run <= last);
                assertThat(runs.hasSeen(run, random.nextLong())).isFalse();
            }
        }
    }
}
