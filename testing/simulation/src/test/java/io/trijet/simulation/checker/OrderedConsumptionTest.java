// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OrderedConsumptionTest {
    private static final QueueId QUEUE = new QueueId("broker-a", "orders", 0);

    private final List<String> violated = new ArrayList<>();
    private final OrderedConsumption queues =
            new OrderedConsumption("billing", violation -> violated.add(violation.check()));

    @Test
    void messages_may_be_repeated_but_not_skipped() {
        for (long offset : List.of(0L, 1L, 0L, 2L)) queues.consumed("one", QUEUE, offset, 0);
        assertThat(violated).isEmpty();
        queues.consumed("one", QUEUE, 4, 0);
        assertThat(violated).containsExactly(OrderedConsumption.IN_ORDER);
    }

    @Test
    void a_process_may_not_consume_while_another_trusts_its_lock() {
        queues.trusts("one", QUEUE, 30);
        queues.consumed("one", QUEUE, 0, 10);
        queues.consumed("two", QUEUE, 1, 30);
        assertThat(violated).isEmpty();
        queues.trusts("two", QUEUE, 60);
        queues.consumed("one", QUEUE, 2, 59);
        assertThat(violated).containsExactly(OrderedConsumption.EXCLUSIVE);
    }
}
