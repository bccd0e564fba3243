// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.login;

import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;

/// Sends the requests that the Nimbus SDK builds, over HTTPS, or over plain HTTP to this machine. Does not follow
/// redirects.
///
/// A call blocks for at most `timeout`, including the response body; the JDK's own timeout covers only the headers
/// (JDK-8208693). The SDK's own client limits neither that time nor the size of a response.
final class ProviderClient {
    static final int MAX_RESPONSE_BYTES = 1 << 20;

    private final HttpClient client;
    private final Duration timeout;

    ProviderClient(Optional<SSLContext> tls, Duration timeout) {
        this.timeout = timeout;
        var builder = HttpClient.newBuilder().followRedirects(HttpClient.Redirect.NEVER);
        tls.ifPresent(builder::sslContext);
        client = builder.build();
    }

    /// Sends a request and returns the response body. Throws an `IOException` for any status other than 200.
    String send(HTTPRequest request) throws IOException {
        var asked = translated(request);
        var awaited = client.sendAsync(
                asked,
                _ -> BodySubscribers.limiting(BodySubscribers.ofString(StandardCharsets.UTF_8), MAX_RESPONSE_BYTES));
        try {
            var answer = awaited.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            if (answer.statusCode() == 200) return answer.body();
            throw new IOException(asked.uri() + " answered " + answer.statusCode() + " " + Excerpt.of(answer.body()));
        } catch (TimeoutException e) {
            throw new IOException(asked.uri() + " did not respond within " + timeout.toMillis() + " ms", e);
        } catch (ExecutionException e) {
            var cause = e.getCause() == null ? e : e.getCause();
            throw new IOException(asked.uri() + " is not responding: " + cause, cause);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            awaited.cancel(true);
        }
    }

    private static HttpRequest translated(HTTPRequest request) {
        var builder = HttpRequest.newBuilder(request.getURI());
        if (request.getBody() != null)
            builder.method(request.getMethod().name(), BodyPublishers.ofString(request.getBody()));
        request.getHeaderMap().forEach((name, values) -> values.forEach(value -> builder.header(name, value)));
        return builder.setHeader("Accept", "application/json").build();
    }
}
