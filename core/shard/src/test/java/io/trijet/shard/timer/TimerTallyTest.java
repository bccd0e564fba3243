// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.timer;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.protocol.name.Names;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class TimerTallyTest {
    private final MemoryAccount memory = MemoryBudget.standard().open(MemoryHolder.METRIC_SAMPLES);
    private final TimerTally tally = new TimerTally(memory, () -> 700);

    private static TimerTally.Destination retry(String group, String origin) {
        return new TimerTally.Destination(Names.retryTopic(group), origin);
    }

    @Test
    void retries_are_known_by_group_and_origin_once_all_are_counted() {
        tally.add(retry("g", "T"), 10);
        tally.add(retry("g", "U"), 20);
        tally.add(retry("g2", "T"), 40);
        assertThat(tally.total()).isEmpty();
        assertThat(tally.snapshot().retries("g")).isEmpty();
        tally.complete();
        var before = tally.snapshot();
        assertThat(tally.remove(retry("g", "T"), 10)).isTrue();
        assertThat(before.to("%RETRY%g")).hasValue(new TimerTally.Amount(2, 30));
        assertThat(tally.snapshot().retries("g").orElseThrow()).isEqualTo(Map.of("U", new TimerTally.Amount(1, 20)));
    }

    @Test
    void beyond_its_memory_only_the_total_is_known_until_half_of_the_timers_are_done() {
        tally.complete();
        for (int i = 0; i < 4; i++) tally.add(retry("g", "T" + i), 10);
        assertThat(memory.heldBytes()).isZero();
        assertThat(tally.snapshot().to("other")).isEmpty();
        assertThat(tally.total()).hasValue(new TimerTally.Amount(4, 40));
        assertThat(tally.remove(retry("g", "T0"), 10)).isTrue();
        assertThat(tally.remove(retry("g", "T1"), 10))
                .as("asks for a new count")
                .isFalse();
    }
}
