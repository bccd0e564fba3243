// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LoopCountTest {
    @ParameterizedTest
    @CsvSource({
        "3, 1, 4096, 1",
        "3, 3, 4096, 1",
        "3, 4, 4096, 2",
        "3, 16, 256, 1",
        "3, 16, 990, 2",
        "3, 16, 4096, 4",
        "12, 16, 4096, 8",
        "18, 64, 4096, 10",
        "1, 16, 4096, 1"
    })
    void the_scarcest_of_broker_names_processors_and_heap_decides(int shards, int processors, long heap, int loops) {
        assertThat(LoopCount.of(shards, processors, heap << 20)).isEqualTo(loops);
    }

    @Test
    void a_malformed_value_is_rejected_with_the_allowed_forms() {
        assertThatThrownBy(() -> LoopCount.parse("many")).hasMessage("expected a number or auto");
    }
}
