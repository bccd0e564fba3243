// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class StartTableTest {
    private static final StartTable ORDERS = StartTable.EMPTY.with("billing", "orders", GroupStart.OLDEST);

    @Test
    void tables_with_the_same_starts_are_equal_whatever_their_history() {
        var other = StartTable.EMPTY
                .with("billing", "refunds", GroupStart.OLDEST)
                .with("billing", "orders", GroupStart.OLDEST)
                .withoutTopic("refunds");

        assertThat(other).isEqualTo(ORDERS).hasSameHashCodeAs(ORDERS);
    }

    @Test
    void tables_differ_if_a_group_starts_at_another_offset() {
        var later = new GroupStart(true, List.of(List.of(7L)));

        assertThat(ORDERS.with("billing", "orders", later)).isNotEqualTo(ORDERS);
    }
}
