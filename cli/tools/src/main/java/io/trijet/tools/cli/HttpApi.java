// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.api.ApiAccess;
import io.trijet.api.ApiAnswer;
import io.trijet.api.ApiClient;
import io.trijet.api.TlsFailure;
import io.trijet.api.answer.AnswerJson;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.OwnCredentials;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/// The client of one HTTP API, the lab's or a node's. An error response becomes a `Failure` with the server's message.
public final class HttpApi implements AutoCloseable {
    private static final Duration CONNECT = Duration.ofSeconds(1);

    private final ApiClient client;
    private final String base;

    /// Creates a client without a token, for a node's API.
    HttpApi(String base) {
        this(base, Optional.empty());
    }

    /// Creates a client that sends `token` with every request.
    HttpApi(String base, Optional<String> token) {
        this.base = base.endsWith("/") ? base.substring(0, base.length() - 1) : base;
        this.client = new ApiClient(
                ApiClient.isSecured(base), CONNECT, new ApiAccess(token, List.of(), OwnCredentials::known));
    }

    private interface Call<T> {
        T send() throws Failure, IOException, InterruptedException;
    }

    JsonNode get(String path, Duration timeout) throws Failure, InterruptedException {
        var uri = uri(path);
        return json(execute(() -> client.get(uri, timeout)));
    }

    /// Sends a GET request and parses the response as the given record type.
    <T> T get(String path, Class<T> type, Duration timeout) throws Failure, InterruptedException {
        return AnswerJson.read(get(path, timeout), type);
    }

    <T> T post(String path, Object body, Class<T> type, Duration timeout) throws Failure, InterruptedException {
        return AnswerJson.read(post(path, body, timeout), type);
    }

    /// Sends a POST request and parses the response. Returns empty if the server lacks the route, as an earlier
    /// version may.
    <T> Optional<T> postIfKnown(String path, Object body, Class<T> type, Duration timeout)
            throws Failure, InterruptedException {
        var uri = uri(path);
        var text = AnswerJson.text(body);
        var answer = execute(() -> client.post(uri, text, timeout));
        return answer.status() == 404 ? Optional.empty() : Optional.of(AnswerJson.read(json(answer), type));
    }

    JsonNode post(String path, Object body, Duration timeout) throws Failure, InterruptedException {
        var uri = uri(path);
        var text = AnswerJson.text(body);
        return json(execute(() -> client.post(uri, text, timeout)));
    }

    /// Sends a POST request for a streaming response, and returns the stream once it starts. The stream continues
    /// until it is closed.
    public InputStream follow(String path, Duration timeout) throws Failure, InterruptedException {
        var uri = uri(path);
        return execute(() -> {
            var response = client.follow(uri, timeout);
            if (response.statusCode() / 100 == 2) return response.body();
            try (var body = response.body()) {
                throw rejection(response.statusCode(), body.readAllBytes());
            }
        });
    }

    private URI uri(String path) throws Failure {
        return uri(base, path);
    }

    static URI uri(String base, String path) throws Failure {
        var hint = "for example --url http://127.0.0.1:8070";
        var uri = Failure.checked(() -> URI.create(base + path), hint);
        boolean isHttp = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
        if (!isHttp || uri.getHost() == null)
            throw new Failure(ExitCode.USAGE, "'" + base + "' is not a valid URL", hint);
        return uri;
    }

    private <T> T execute(Call<T> call) throws Failure, InterruptedException {
        try {
            return call.send();
        } catch (HttpTimeoutException e) {
            throw new Failure(ExitCode.TRY_AGAIN, String.valueOf(e.getMessage()), "try again", e);
        } catch (TlsFailure e) {
            throw new Failure(ExitCode.REJECTED, String.valueOf(e.getMessage()), e.remedy(), e);
        } catch (IOException e) {
            throw new Failure(
                    ExitCode.UNREACHABLE,
                    String.valueOf(e.getMessage()),
                    "start a cluster (in a checkout: ./trijet up), or specify one with --cluster",
                    e);
        }
    }

    private static JsonNode json(ApiAnswer answer) throws Failure {
        if (!answer.isOk()) throw rejection(answer.status(), answer.body());
        try {
            return answer.json();
        } catch (IOException e) {
            throw new Failure(
                    ExitCode.INTERNAL, answer.url() + " did not respond with JSON", "is it a Trijet server?", e);
        }
    }

    static Failure rejection(int status, byte[] body) {
        var why = ApiAnswer.rejection(status, body);
        boolean isUnknownName = List.of("No such group", "No such topic").contains(why.title());
        return new Failure(isUnknownName ? ExitCode.NO : codeFor(status), why.detail(), why.hint());
    }

    private static int codeFor(int status) {
        return switch (status) {
            case 400, 404 -> ExitCode.USAGE;
            case 401, 403, 409 -> ExitCode.REJECTED;
            case 429, 503, 504 -> ExitCode.TRY_AGAIN;
            default -> ExitCode.INTERNAL;
        };
    }

    @Override
    public void close() {
        client.close();
    }
}
