// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.storage.index.QueueKey;
import io.trijet.world.VirtualClock;
import io.trijet.world.World;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class TrafficMemoryTest {
    private static final int SHARDS = 18;

    private final MemoryBudget budget = MemoryBudget.standard();
    private final VirtualClock clock = new VirtualClock(new World(1));
    private final List<TrafficCounters> shards = Stream.generate(
                    () -> new TrafficCounters(clock, new TrafficMemory(budget, () -> SHARDS)))
            .limit(SHARDS)
            .toList();

    @Test
    void a_flood_of_names_on_all_shards_stays_within_the_share_and_spares_small_tables() {
        for (var shard : shards) {
            shard.in("orders", 1, 1);
            for (int i = 0; i < 3_000; i++) {
                shard.sentBy(new TrafficStatistics.Producer("orders", "sender-" + i, "10.0.0.7"), 1, 1);
                shard.out("group-" + i, new QueueKey("orders", 0), 1, 1, clock.nanos());
            }
            assertThat(budget.usedBytes(MemoryShare.STATISTICS))
                    .isBetween(1L, budget.limitBytes(MemoryShare.STATISTICS));
            shards.forEach(TrafficCounters::sample);
        }
        var last = shards.getLast().statistics();
        assertThat(last.ofTopic("orders", TrafficKind.MESSAGES)).isPresent();
        assertThat(last.ofConsumer("group-2999", "orders", TrafficKind.MESSAGES))
                .isPresent();
        assertThat(last.ofConsumer("group-0", "orders", TrafficKind.MESSAGES)).isEmpty();
        shards.forEach(TrafficCounters::close);
        assertThat(budget.usedBytes(MemoryShare.STATISTICS)).isZero();
    }
}
