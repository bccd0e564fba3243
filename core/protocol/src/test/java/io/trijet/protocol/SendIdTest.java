// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class SendIdTest {
    @Test
    void the_order_separates_exactly_the_ids_that_are_not_equal() {
        // "Aa" and "BB" have the same hash code.
        var ids = List.of(
                new SendId("Aa", "Aa", false),
                new SendId("Aa", "Aa", true),
                new SendId("BB", "Aa", false),
                new SendId("Aa", "BB", false));

        var sorted = new TreeSet<>(ids.reversed());

        assertThat(sorted.add(new SendId("BB", "Aa", false))).isFalse();
        assertThat(List.copyOf(sorted)).isEqualTo(ids);
    }
}
