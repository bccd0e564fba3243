// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.answer.AnswerJson;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import tools.jackson.databind.JsonNode;

/// A response of the HTTP API, with assertions about it.
record ApiResponse(HttpResponse<byte[]> response) {
    String text() {
        return new String(response.body(), StandardCharsets.UTF_8);
    }

    /// Asserts the status, and that the body contains these texts.
    void is(int status, String... texts) {
        assertThat(response.statusCode()).as("%s: %s", response.uri(), text()).isEqualTo(status);
        for (var part : texts) assertThat(text()).contains(part);
    }

    byte[] bytes() {
        is(200);
        return response.body();
    }

    JsonNode at(String pointer) {
        return AnswerJson.MAPPER.readTree(bytes()).at(pointer);
    }

    /// Asserts the value at a JSON pointer. Apostrophes in `json` stand for quotation marks.
    void has(String pointer, String json) {
        assertThat(at(pointer).toString()).as("%s of %s", pointer, text()).isEqualTo(json.replace('\'', '"'));
    }
}
