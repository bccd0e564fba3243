// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Deliveries beside a plain map of messages, over random changes.
final class QueueDeliveriesTest {
    private static final int OFFSETS = 200;

    private record Popped(int attempt, long dueMillis) {}

    @Test
    void random_pops_and_acknowledgements_match_a_reference_map() {
        for (int seed = 0; seed < 200; seed++) {
            var random = new Random(seed);
            var deliveries = QueueDeliveries.NONE;
            var model = new TreeMap<Long, Popped>();
            for (int step = 1; step <= 60; step++) {
                if (random.nextInt(3) > 0) {
                    long first = random.nextInt(OFFSETS);
                    long pending = (random.nextBoolean() ? random.nextLong() : random.nextInt(8)) | 1;
                    var delivery = new Delivery(first, pending, step, step, random.nextInt(50), "");
                    deliveries = deliveries.with(delivery);
                    for (int bit = 0; bit < Delivery.MAX; bit++)
                        if ((pending >>> bit & 1) != 0) model.put(first + bit, new Popped(step, delivery.dueMillis()));
                } else {
                    long done = random.nextInt(OFFSETS);
                    deliveries = deliveries.without(done);
                    model.remove(done);
                }
                compare(deliveries, model, "seed " + seed);
            }
        }
    }

    private static void compare(QueueDeliveries deliveries, Map<Long, Popped> model, String seed) {
        var found = new TreeMap<Long, Popped>();
        for (long offset = 0; offset < OFFSETS + Delivery.MAX; offset++) {
            var of = deliveries.of(offset);
            if (of != null) found.put(offset, new Popped(of.attempt(), of.dueMillis()));
        }
        assertThat(found).as(seed).isEqualTo(model);
        assertThat(deliveries.messageCount()).as(seed).isEqualTo(model.size());
        assertThat(deliveries.nextDueMillis())
                .as(seed)
                .isEqualTo(model.values().stream().mapToLong(Popped::dueMillis).min());
        long due = deliveries.due(25, Integer.MAX_VALUE).stream()
                .mapToLong(Delivery::count)
                .sum();
        long later = deliveries.dueAfter(25, Integer.MAX_VALUE).stream()
                .mapToLong(Delivery::count)
                .sum();
        assertThat(due + later).as(seed).isEqualTo(model.size());
        assertThat(due)
                .as(seed)
                .isEqualTo(model.values().stream()
                        .filter(each -> each.dueMillis() <= 25)
                        .count());
    }
}
