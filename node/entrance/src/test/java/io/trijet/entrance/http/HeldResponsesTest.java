// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class HeldResponsesTest {
    private final MemoryBudget budget = MemoryBudget.standard();
    private final HeldResponses held = new HeldResponses(() -> budget);

    @Test
    void a_response_beyond_the_budget_is_sent_only_alone() {
        long tooLarge = budget.limitBytes(MemoryShare.REQUESTS) + 1;
        assertThatThrownBy(() -> held.send(1, () -> held.send(tooLarge, () -> {})))
                .isInstanceOfSatisfying(
                        Problem.class, problem -> assertThat(problem.status()).isEqualTo(429));
        var used = new AtomicLong();
        held.send(tooLarge, () -> used.set(budget.usedBytes(MemoryShare.REQUESTS)));
        assertThat(used).hasValue(tooLarge);
        assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isZero();
    }
}
