// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.race;

import static io.trijet.dispatch.race.Interleavings.check;
import static io.trijet.dispatch.race.Interleavings.concurrently;
import static io.trijet.dispatch.race.Interleavings.explore;
import static io.trijet.dispatch.race.Interleavings.shared;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Where Lincheck cannot instrument a class, it reports nothing, and every scenario passes. This test then fails.
@Tag("long")
final class InterleavingsTest {
    @Test
    void a_lost_update_is_found_and_its_interleaving_is_printed() {
        Runnable scenario = () -> {
            var account = shared(MemoryBudget.standard().open(MemoryHolder.HTTP_RESPONSES));
            Runnable increment = () -> account.set(account.heldBytes() + 1);
            concurrently(increment, increment);
            check("held bytes", account.heldBytes(), 2L);
        };
        assertThatThrownBy(() -> explore(scenario))
                .hasMessageContaining("held bytes: expected 2, but was 1")
                .hasMessageContaining("MemoryAccount.java");
    }
}
