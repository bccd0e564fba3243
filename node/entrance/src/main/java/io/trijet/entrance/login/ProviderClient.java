// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.login;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Asks a provider over HTTPS, or plain HTTP on this machine. Follows no redirects.
///
/// Calls block for `patience` at most, until the whole answer is here: the JDK's own limit ends at the headers
/// (JDK-8208693).
final class ProviderClient {
    private static final int LARGEST_ANSWER = 1 << 20;
    private static final int MOST_SHOWN = 200;

    private final HttpClient client;
    private final Duration patience;

    ProviderClient(Optional<SSLContext> tls, Duration patience) {
        this.patience = patience;
        var builder = HttpClient.newBuilder().followRedirects(HttpClient.Redirect.NEVER);
        tls.ifPresent(builder::sslContext);
        client = builder.build();
    }

    JsonNode get(URI uri) throws IOException {
        return json(text(uri));
    }

    String text(URI uri) throws IOException {
        return send(HttpRequest.newBuilder(uri).GET());
    }

    /// Sends a form. With a secret the client proves itself by HTTP's basic authentication.
    JsonNode post(URI uri, Map<String, String> form, String clientId, Optional<String> secret) throws IOException {
        var body = form.entrySet().stream()
                .map(field -> encoded(field.getKey()) + "=" + encoded(field.getValue()))
                .collect(Collectors.joining("&"));
        var request = HttpRequest.newBuilder(uri)
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(body));
        secret.ifPresent(known -> request.header("Authorization", basic(clientId, known)));
        return json(send(request));
    }

    private static String basic(String clientId, String secret) {
        var pair = encoded(clientId) + ":" + encoded(secret);
        return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
    }

    static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private String send(HttpRequest.Builder request) throws IOException {
        var asked = request.header("Accept", "application/json").build();
        var awaited = client.sendAsync(
                asked,
                _ -> HttpResponse.BodySubscribers.limiting(
                        BodySubscribers.ofString(StandardCharsets.UTF_8), LARGEST_ANSWER));
        try {
            var answer = awaited.get(patience.toNanos(), TimeUnit.NANOSECONDS);
            if (answer.statusCode() == 200) return answer.body();
            var body = answer.body();
            throw new IOException(asked.uri() + " answered " + answer.statusCode() + " "
                    + body.substring(0, Math.min(body.length(), MOST_SHOWN)));
        } catch (TimeoutException e) {
            throw new IOException(asked.uri() + " did not answer within " + patience.toMillis() + " ms", e);
        } catch (ExecutionException e) {
            var cause = e.getCause() == null ? e : e.getCause();
            throw new IOException(asked.uri() + " does not answer: " + cause, cause);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            awaited.cancel(true);
        }
    }

    private static JsonNode json(String text) throws IOException {
        try {
            return JsonMapper.shared().readTree(text);
        } catch (JacksonException e) {
            throw new IOException("the answer is no JSON", e);
        }
    }
}
