// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.MemoryBudget;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RecentTableTest {
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void the_table_holds_the_most_recently_used_entries_and_counts_their_memory(int seed) {
        var random = new Random(seed);
        int max = seed * seed;
        var memory = new TrafficMemory(MemoryBudget.standard(), () -> 1);
        var table = new RecentTable<Integer, Integer>(max, memory, key -> key);
        var model = new LinkedHashMap<Integer, Integer>();
        for (int step = 0; step < 400; step++) {
            int key = 1 + random.nextInt(3 * max);
            int idleBelow = step - 2 * max;
            switch (random.nextInt(12)) {
                case 0 -> {
                    table.remove(key);
                    model.remove(key);
                }
                case 1 -> {
                    table.removeIf(other -> other % key == 0);
                    model.keySet().removeIf(other -> other % key == 0);
                }
                case 2 -> {
                    table.evict(value -> value < idleBelow);
                    while (!model.isEmpty() && model.firstEntry().getValue() < idleBelow) model.pollFirstEntry();
                }
                case 3, 4 -> {
                    var value = model.get(key);
                    assertThat(table.get(key)).isEqualTo(value);
                    if (value != null) model.putLast(key, value);
                }
                default -> {
                    table.put(key, step);
                    model.putLast(key, step);
                    if (model.size() > max) model.pollFirstEntry();
                }
            }
            assertThat(table.all()).isEqualTo(List.copyOf(model.entrySet()));
            assertThat(memory.account().heldBytes())
                    .isEqualTo(model.keySet().stream()
                            .mapToLong(Integer::longValue)
                            .sum());
        }
    }
}
