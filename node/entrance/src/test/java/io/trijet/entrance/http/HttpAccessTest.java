// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpAccessTest {
    @ParameterizedTest
    @CsvSource({
        "application/json, true",
        "application/json; charset=utf-8, true",
        "Application/JSON, true",
        "text/plain, false",
        "'', false",
        "application/x-www-form-urlencoded, false",
    })
    void only_a_json_content_type_is_accepted_for_changes(String type, boolean isJson) {
        assertThat(HttpAccess.isJson(type)).isEqualTo(isJson);
    }
}
