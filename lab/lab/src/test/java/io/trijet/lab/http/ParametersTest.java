// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ParametersTest {
    private static final List<String> KNOWN = List.of("size", "count");

    @Test
    void a_misspelt_field_is_named_with_those_that_are_known() {
        assertThatThrownBy(() -> Parameters.parse("{\"cuont\":5}").requireOnly(KNOWN))
                .asInstanceOf(type(LabProblem.class))
                .satisfies(problem -> assertThat(problem.status()).isEqualTo(400))
                .satisfies(problem -> assertThat(problem.detail()).contains("'cuont'"))
                .satisfies(problem -> assertThat(problem.hint()).contains("count, size"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"[1,2]", "\"x\"", "5", "null", "{\"count\":5", "{} x"})
    void a_body_that_is_not_a_json_object_is_rejected(String text) {
        assertThatThrownBy(() -> Parameters.parse(text))
                .asInstanceOf(type(LabProblem.class))
                .satisfies(problem -> assertThat(problem.status()).isEqualTo(400));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " \n", "{}"})
    void an_empty_body_gives_the_defaults(String text) {
        assertThat(Parameters.parse(text).requireOnly(KNOWN).number("count", 7, 1, 9))
                .isEqualTo(7);
    }

    @Test
    void a_flag_must_be_a_json_boolean() {
        assertThat(Parameters.parse("{\"crash\":false}").flag("crash", true)).isFalse();
        assertThatThrownBy(() -> Parameters.parse("{\"crash\":\"no\"}").flag("crash", true))
                .isInstanceOf(LabProblem.class)
                .hasMessageContaining("crash");
    }
}
