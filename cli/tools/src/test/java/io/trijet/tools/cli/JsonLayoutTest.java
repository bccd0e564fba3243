// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonLayoutTest {
    @Test
    void numbers_stay_as_they_are_written() {
        assertThat(JsonLayout.indented("{\"id\":12345678901234567890123,\"price\":1.50}")
                        .lines())
                .containsExactly("{", "  \"id\" : 12345678901234567890123,", "  \"price\" : 1.50", "}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "plain", "{\"cut\":", "[INFO] started", "17"})
    void other_text_is_not_changed(String text) {
        assertThat(JsonLayout.indented(text)).isEqualTo(text);
    }
}
