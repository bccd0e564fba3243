// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.tools.exit.Failure;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class IfExistsOptionTest {
    private static boolean isSetBy(String value) throws Failure {
        return IfExistsOption.isSetIn(Map.of("TRIJET_IF_EXISTS", value));
    }

    @Test
    void the_variable_is_a_boolean_that_is_false_by_default() throws Failure {
        assertThat(isSetBy("true")).isTrue();
        assertThat(isSetBy("no")).isFalse();
        assertThat(isSetBy("")).isFalse();
        assertThat(IfExistsOption.isSetIn(Map.of())).isFalse();
        assertThatThrownBy(() -> isSetBy("maybe")).hasMessage("TRIJET_IF_EXISTS is 'maybe'");
    }
}
