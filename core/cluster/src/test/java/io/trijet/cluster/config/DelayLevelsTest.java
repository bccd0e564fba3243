// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class DelayLevelsTest {
    @Test
    void levels_are_printed_in_the_largest_unit_that_loses_nothing() {
        assertThat(DelayLevels.parse("1s 90s 120s 60m 25h 48h")).hasToString("1s 90s 2m 1h 25h 2d");
    }
}
