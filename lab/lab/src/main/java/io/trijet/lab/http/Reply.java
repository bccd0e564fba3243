// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.http;

import io.helidon.http.HeaderNames;
import io.helidon.http.Status;
import io.helidon.webserver.http.ServerResponse;
import io.trijet.api.answer.AnswerJson;
import java.nio.charset.StandardCharsets;

/// A response that writes itself, as opposed to a value that is written as JSON with status 200.
public interface Reply {
    /// What is thrown before the first byte is answered like any other failure.
    void write(ServerResponse response) throws Exception;

    /// Begun, and not at its end yet.
    static Reply accepted(Object value) {
        return response -> send(response, 202, "application/json", AnswerJson.text(value) + "\n");
    }

    /// For people at a terminal. Lines that end with a newline.
    static Reply text(String text) {
        return response -> send(response, 200, "text/plain; charset=utf-8", text);
    }

    /// A page for a browser that needs nothing else: no script, no picture, its style in itself. Nothing runs,
    /// whatever is in it.
    static Reply html(String text) {
        return response -> {
            response.header(
                    HeaderNames.create("Content-Security-Policy"),
                    "default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'");
            send(response, 200, "text/html; charset=utf-8", text);
        };
    }

    /// Nobody keeps it.
    static void send(ServerResponse response, int status, String type, String text) {
        response.status(Status.create(status));
        response.header(HeaderNames.CONTENT_TYPE, type);
        response.header(HeaderNames.CACHE_CONTROL, "no-store");
        response.send(text.getBytes(StandardCharsets.UTF_8));
    }
}
