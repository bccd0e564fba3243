// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.http;

import io.helidon.http.HeaderNames;
import io.helidon.http.Status;
import io.helidon.webserver.http.ServerResponse;
import io.trijet.api.answer.AnswerJson;
import java.nio.charset.StandardCharsets;

/// A response that writes itself, as opposed to a value that is written as JSON with status 200.
public interface Reply {
    /// Writes the response. An exception thrown before the first byte becomes a normal error response.
    void write(ServerResponse response) throws Exception;

    /// Returns a 202 reply for an operation that has started but not finished.
    static Reply accepted(Object value) {
        return response -> send(response, 202, "application/json", AnswerJson.text(value) + "\n");
    }

    /// Returns a plain-text reply for a terminal. Each line should end with a newline.
    static Reply text(String text) {
        return response -> send(response, 200, "text/plain; charset=utf-8", text);
    }

    /// Returns a self-contained HTML page. Its content security policy allows inline styles, but no scripts or
    /// images.
    static Reply html(String text) {
        return response -> {
            response.header(
                    HeaderNames.create("Content-Security-Policy"),
                    "default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'");
            send(response, 200, "text/html; charset=utf-8", text);
        };
    }

    /// Sends a complete response, with caching disabled.
    static void send(ServerResponse response, int status, String type, String text) {
        response.status(Status.create(status));
        response.header(HeaderNames.CONTENT_TYPE, type);
        response.header(HeaderNames.CACHE_CONTROL, "no-store");
        response.send(text.getBytes(StandardCharsets.UTF_8));
    }
}
