// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.MemoryBudget;
import io.trijet.protocol.body.DayTraffic;
import io.trijet.protocol.body.DayTraffic.Row;
import io.trijet.protocol.json.Json;
import io.trijet.storage.index.QueueKey;
import io.trijet.world.VirtualClock;
import io.trijet.world.World;
import org.junit.jupiter.api.Test;

final class DayTrafficSearchTest {
    private static final long HOUR = 3_600_000_000_000L;

    private final World world = new World(1);
    private final TrafficStatistics statistics =
            new TrafficStatistics(new VirtualClock(world), new TrafficMemory(MemoryBudget.standard(), () -> 1));

    private DayTraffic found() {
        statistics.sample();
        var search = statistics.ofDay();
        while (search.step()) {}
        return search.result();
    }

    @Test
    void rows_are_sorted_by_bytes_and_a_groups_topics_are_summed() {
        statistics.put("small", 9, 90);
        statistics.put("big", 1, 500);
        statistics.put("%RETRY%readers", 1, 5000);
        statistics.sentBy(new TrafficStatistics.Producer("orders", "team-a", "10.0.0.7"), 10, 590);
        statistics.got("readers", new QueueKey("small", 0), 2, 20, 1);
        statistics.got("readers", new QueueKey("big", 1), 1, 500, 1);

        var found = found();

        assertThat(found.topics()).containsExactly(new Row("big", 1, 500), new Row("small", 9, 90));
        assertThat(found.senders()).containsExactly(new Row("team-a", 10, 590));
        assertThat(found.consumers()).containsExactly(new Row("readers", 3, 520));
        assertThat(DayTraffic.fromJson(Json.read(found.encode()))).isEqualTo(found);
    }

    @Test
    void traffic_older_than_a_day_is_not_counted() {
        statistics.put("old", 1, 1);
        world.runFor(25 * HOUR);
        assertThat(found().topics()).isEmpty();
    }

    @Test
    void only_the_largest_thousand_topics_are_reported() {
        for (int i = 0; i <= DayTrafficSearch.MAX; i++) statistics.put("t" + i, 1, i + 1);
        assertThat(found().topics())
                .hasSize(DayTrafficSearch.MAX)
                .startsWith(new Row("t1000", 1, 1001))
                .doesNotContain(new Row("t0", 1, 1));
    }
}
