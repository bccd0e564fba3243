// SPDX-License-Identifier: Apache-2.0
package io.trijet.api;

import io.trijet.api.answer.AnswerJson;
import io.trijet.api.answer.ProblemDetails;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/// A complete HTTP response. `url` is for error messages; `date` is the server's time in HTTP format.
public record ApiAnswer(String url, int status, Optional<String> date, MemorySegment content) {
    public boolean isOk() {
        return status / 100 == 2;
    }

    public byte[] body() {
        return content.toArray(ValueLayout.JAVA_BYTE);
    }

    public String text() {
        return new String(body(), StandardCharsets.UTF_8);
    }

    /// Parses the body as JSON. Throws `IOException` if the server returned an error or is not Trijet.
    public JsonNode json() throws IOException {
        try {
            return AnswerJson.MAPPER.readTree(requireOk().body());
        } catch (JacksonException e) {
            throw new IOException(url + " did not respond with JSON: is it Trijet?", e);
        }
    }

    /// Parses the JSON body as a record of the given type. Throws `IOException` in the same cases as `json`.
    public <T> T read(Class<T> type) throws IOException {
        return AnswerJson.read(json(), type);
    }

    /// Returns this response, or throws `IOException` with the server's message if it is an error.
    public ApiAnswer requireOk() throws IOException {
        if (isOk()) return this;
        var why = rejection();
        throw new IOException(
                url + " rejected the request: " + why.detail() + (why.hint().isEmpty() ? "" : " (" + why.hint() + ")"));
    }

    /// Returns the details of an error response.
    public ProblemDetails rejection() {
        return rejection(status, body());
    }

    /// Parses an error response as a problem document. If it is not one, the detail is the body's text.
    public static ProblemDetails rejection(int status, byte[] body) {
        var reported = problem(body).orElse(new ProblemDetails("", "", status, "", "HTTP status " + status, ""));
        if (!reported.detail().isEmpty()) return reported;
        var text = new String(body, StandardCharsets.UTF_8).strip();
        return new ProblemDetails(
                reported.type(), reported.title(), status, text, reported.hint(), reported.tokenFile());
    }

    private static Optional<ProblemDetails> problem(byte[] body) {
        try {
            return Optional.of(AnswerJson.MAPPER.readTree(body))
                    .filter(JsonNode::isObject)
                    .map(page -> AnswerJson.read(page, ProblemDetails.class));
        } catch (JacksonException _) {
            return Optional.empty();
        }
    }
}
