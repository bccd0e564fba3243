// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class HeldResponsesTest {
    private final MemoryBudget budget = MemoryBudget.standard();
    private final HeldResponses held = new HeldResponses(() -> budget);

    @Test
    void concurrent_responses_beyond_the_budget_are_counted_and_sent() {
        long tooLarge = budget.limitBytes(MemoryShare.REQUESTS) + 1;
        var used = new AtomicLong();
        held.send(1, () -> held.send(tooLarge, () -> used.set(budget.usedBytes(MemoryShare.REQUESTS))));
        assertThat(used).hasValue(1 + tooLarge);
        assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isZero();
    }
}
