// SPDX-License-Identifier: Apache-2.0
package io.trijet.api;

import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.MemorySegment;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLException;

/// The HTTP client for nodes and the lab. Each call has a deadline for its whole response: the JDK's own timeout covers
/// only the headers (JDK-8208693), and a node can freeze in the middle of a response. Thread-safe.
///
/// If a server requires authentication, the request is retried with the credentials that `ApiAccess` has for it.
///
/// Throws `HttpTimeoutException` if a response is not complete in time, `TlsFailure` if the TLS handshake fails, and
/// `ConnectException` if the connection cannot be established or breaks.
public final class ApiClient implements AutoCloseable {
    /// Extra time for the first TLS connection of a process, which loads hundreds of classes and can take seconds
    /// on a busy machine. The JDK counts the handshake towards the connect timeout.
    private static final Duration TLS_START = Duration.ofSeconds(10);
    private static final AtomicBoolean HAS_USED_TLS = new AtomicBoolean();

    private static final int UNAUTHORIZED = 401;
    private static final String AUTHORIZATION = "Authorization";

    private final HttpClient client;
    private final ApiAccess access;
    /// The `Authorization` header that each server accepted, by host and port.
    private final Map<String, String> acceptedAuthorizations = new ConcurrentHashMap<>();

    /// Creates a client with the given connect timeout, which is extended for HTTPS (`isSecured`).
    public ApiClient(boolean isSecured, Duration connect, ApiAccess access) {
        this.access = access;
        client = HttpClient.newBuilder()
                .connectTimeout(isSecured ? connect.plus(TLS_START) : connect)
                .build();
    }

    public static boolean isSecured(String url) {
        return url.startsWith("https:");
    }

    public ApiAnswer get(URI uri, Duration timeout) throws IOException, InterruptedException {
        return execute(HttpRequest.newBuilder(uri).build(), timeout);
    }

    /// Sends a POST request with a JSON body.
    public ApiAnswer post(URI uri, String json, Duration timeout) throws IOException, InterruptedException {
        return execute(
                HttpRequest.newBuilder(uri)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(json))
                        .build(),
                timeout);
    }

    /// Sends the request, and retries it with other credentials after status 401. A request that already has an
    /// `Authorization` header is not retried.
    public ApiAnswer execute(HttpRequest request, Duration timeout) throws IOException, InterruptedException {
        if (request.headers().firstValue(AUTHORIZATION).isPresent()) return executeOnce(request, timeout);
        var server = request.uri().getAuthority();
        var known = Optional.ofNullable(acceptedAuthorizations.get(server)).or(access::authorization);
        var answer = executeOnce(known.isEmpty() ? request : with(request, known.get()), timeout);
        if (answer.status() != UNAUTHORIZED) return answer;
        for (var candidate : access.authorizations(
                request.uri().getHost(), answer.rejection().tokenFile())) {
            var again = executeOnce(with(request, candidate), timeout);
            if (again.status() == UNAUTHORIZED) continue;
            acceptedAuthorizations.put(server, candidate);
            return again;
        }
        return answer;
    }

    private static HttpRequest with(HttpRequest request, String authorization) {
        return HttpRequest.newBuilder(request, (_, _) -> true)
                .header(AUTHORIZATION, authorization)
                .build();
    }

    private ApiAnswer executeOnce(HttpRequest request, Duration timeout) throws IOException, InterruptedException {
        var response = send(request, BodyHandlers.ofByteArray(), timeout);
        return new ApiAnswer(
                base(request.uri()),
                response.statusCode(),
                response.headers().firstValue("date"),
                MemorySegment.ofArray(response.body()));
    }

    /// Sends a POST request and waits for the response headers. The body is streamed until it is closed.
    public HttpResponse<InputStream> follow(URI uri, Duration timeout) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.noBody());
        access.authorization().ifPresent(token -> request.header(AUTHORIZATION, token));
        return send(request.build(), BodyHandlers.ofInputStream(), timeout);
    }

    private <T> HttpResponse<T> send(HttpRequest request, BodyHandler<T> body, Duration timeout)
            throws IOException, InterruptedException {
        boolean isSecured = isSecured(request.uri().toString());
        var within = isSecured && !HAS_USED_TLS.get() ? timeout.plus(TLS_START) : timeout;
        var answer = client.sendAsync(request, body);
        try {
            return answer.get(within.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            var late = new HttpTimeoutException(base(request.uri()) + " did not respond within " + seconds(within));
            late.initCause(e);
            throw late;
        } catch (ExecutionException e) {
            throw explained(base(request.uri()), e.getCause() == null ? e : e.getCause());
        } finally {
            answer.cancel(true);
            if (isSecured) HAS_USED_TLS.set(true);
        }
    }

    private static IOException explained(String url, Throwable cause) {
        for (var each = cause; each != null; each = each.getCause())
            if (each instanceof SSLException tls) return new TlsFailure(url, tls);
        var failure = new ConnectException("cannot connect to " + url);
        failure.initCause(cause);
        return failure;
    }

    private static String base(URI uri) {
        return uri.getScheme() + "://" + uri.getAuthority();
    }

    private static String seconds(Duration time) {
        return time.toMillis() / 1_000.0 + " s";
    }

    @Override
    public void close() {
        // No caller is waiting for the requests that are still in flight.
        client.shutdownNow();
    }
}
