// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.environment.Tuning;
import io.trijet.protocol.name.QuotaKind;
import io.trijet.protocol.name.SettingScope;
import io.trijet.protocol.name.SettingScope.Kind;
import java.util.HashMap;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UsagesTest {
    private static final long SECOND = RateLimit.SECOND;

    private static SettingScope client(int number) {
        return new SettingScope(Kind.CLIENT, "client-" + number);
    }

    private static void use(Usage usage, long now) {
        usage.of(QuotaKind.MESSAGES_IN).take(1, 1, now);
    }

    @Test
    void ten_thousand_idle_clients_are_forgotten_and_the_busy_one_is_not() {
        var usages = new Usages(100_000, MemoryBudget.standard(), 0, Tuning.STANDARD);
        for (int i = 0; i < 10_000; i++) use(usages.of(client(i), 0, 0), 0);
        assertThat(usages.count()).isEqualTo(10_000);
        var busy = usages.of(client(0), 0, 0);
        busy.of(QuotaKind.MESSAGES_IN).take(100, 1, 0);

        usages.of(client(10_000), 0, 10 * SECOND);

        assertThat(usages.count()).isEqualTo(2);
        assertThat(usages.of(client(0), 0, 10 * SECOND)).isSameAs(busy);
    }

    @Test
    void usage_is_tracked_separately_for_each_broker_name() {
        var usages = new Usages(10, MemoryBudget.standard(), 0, Tuning.STANDARD);
        assertThat(usages.of(client(1), 0, 0)).isNotSameAs(usages.of(client(1), 1, 0));
        assertThat(usages.of(client(1), 1, 0)).isSameAs(usages.of(client(1), 1, 0));
    }

    @Test
    void entities_above_the_limit_share_one_entry() {
        var usages = new Usages(3, MemoryBudget.standard(), 0, Tuning.STANDARD);
        for (int i = 0; i < 3; i++) use(usages.of(client(i), 0, 0), 0);
        var shared = usages.of(client(3), 0, 0);
        assertThat(usages.of(client(4), 0, 0)).isSameAs(shared);
        assertThat(usages.count()).isEqualTo(4);

        assertThat(usages.of(client(4), 0, 2 * SECOND)).isNotSameAs(shared);
    }

    @Test
    void entities_beyond_the_memory_budget_share_one_entry_until_others_are_idle() {
        var budget = MemoryBudget.standard();
        var usages = new Usages(Quotas.MAX_USAGES, budget, 0, Tuning.STANDARD);
        for (int i = 0; i <= Quotas.MAX_USAGES; i++)
            usages.of(new SettingScope(SettingScope.Kind.CLIENT, "client-" + i), 0, 0)
                    .of(QuotaKind.MESSAGES_IN)
                    .take(1, 1, 0);
        assertThat(usages.count()).isBetween(14_000, 15_000);
        usages.of(new SettingScope(SettingScope.Kind.CLIENT, "late"), 0, 5 * RateLimit.SECOND);
        assertThat(budget.usedBytes(MemoryShare.STATISTICS))
                .as("the shared entry and the new one")
                .isBetween(1L, 1_200L);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void sweeps_evict_only_idle_entities_and_release_their_memory(int seed) {
        var random = new Random(seed);
        var budget = MemoryBudget.standard();
        var usages = new Usages(1_000, budget, 0, _ -> seed);
        var model = new HashMap<Integer, Usage>();
        int evictedCount = 0;
        long now = 0;
        usages.of(client(10), 0, now);
        long entryBytes = budget.usedBytes(MemoryShare.STATISTICS);
        for (int step = 0; step < 400; step++) {
            now += random.nextLong(random.nextInt(50) == 0 ? 20 * SECOND : SECOND / 4);
            int number = random.nextInt(10, 100);
            var usage = usages.of(client(number), 0, now);
            var before = model.put(number, usage);
            if (before != null && !before.equals(usage)) {
                assertThat(before.isIdle(now)).isTrue();
                evictedCount++;
            }
            use(usage, now);
            assertThat(budget.usedBytes(MemoryShare.STATISTICS)).isEqualTo(usages.count() * entryBytes);
        }
        assertThat(evictedCount).isPositive();
    }
}
