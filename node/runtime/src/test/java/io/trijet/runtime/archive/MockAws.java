// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.trijet.runtime.tls.TestCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/// A server on loopback that records requests, and answers them as S3 or STS would.
final class MockAws implements AutoCloseable {
    /// `form` is the decoded body of a `POST`.
    record Request(String host, String path, String authorization, String sessionToken, String form) {}

    final List<Request> requests = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;
    private volatile HttpHandler handler = exchange -> exchange.sendResponseHeaders(204, -1);

    MockAws(boolean isEncrypted) throws Exception {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        server = isEncrypted ? HttpsServer.create(address, 0) : HttpServer.create(address, 0);
        if (server instanceof HttpsServer encrypted)
            encrypted.setHttpsConfigurator(new HttpsConfigurator(TestCertificates.server()));
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    URI endpoint(String host) {
        return URI.create((server instanceof HttpsServer ? "https://" : "http://") + host + ":"
                + server.getAddress().getPort());
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            var form = exchange.getRequestMethod().equals("POST")
                    ? URLDecoder.decode(new String(exchange.getRequestBody().readAllBytes(), UTF_8), UTF_8)
                    : "";
            requests.add(new Request(
                    header(exchange, "Host").replaceAll(":\\d+$", ""),
                    exchange.getRequestURI().getPath(),
                    header(exchange, "Authorization"),
                    header(exchange, "X-Amz-Security-Token"),
                    form));
            handler.handle(exchange);
        }
    }

    private static String header(HttpExchange exchange, String name) {
        return Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst(name), "");
    }

    void answer(int status, String body) {
        handler = exchange -> {
            exchange.getRequestBody().readAllBytes();
            var bytes = body.getBytes(UTF_8);
            exchange.sendResponseHeaders(status, bytes.length);
            exchange.getResponseBody().write(bytes);
        };
    }

    /// Accepts uploads, and reports the size of the last one less `lostBytes`.
    void store(int lostBytes) {
        var size = new AtomicInteger();
        handler = exchange -> {
            if (exchange.getRequestMethod().equals("PUT"))
                size.set(exchange.getRequestBody().readAllBytes().length);
            else exchange.getResponseHeaders().set("Content-Length", Integer.toString(size.get() - lostBytes));
            exchange.sendResponseHeaders(200, -1);
        };
    }

    void reject(int status, String code, String text) {
        answer(status, "<Error><Code>" + code + "</Code><Message>" + text + "</Message></Error>");
    }

    /// Closes the connection of an upload, and answers other requests as before.
    void breakUploads() {
        var others = handler;
        handler = exchange -> {
            if (exchange.getRequestMethod().equals("PUT")) throw new IOException("closed on purpose");
            others.handle(exchange);
        };
    }

    /// As STS, with credentials that are valid for so long.
    void grant(String key, Duration validity) {
        answer(200, """
                <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
                <AccessKeyId>%s</AccessKeyId><SecretAccessKey>secret</SecretAccessKey>
                <SessionToken>session-of-%s</SessionToken><Expiration>%s</Expiration>
                </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
                """.formatted(key, key, Instant.now().plus(validity)));
    }

    /// Reads no body and gives no answer, until it is closed.
    void hang() {
        handler = _ -> {
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException _) {
                // Closed.
            }
        };
    }

    @Override
    public void close() {
        threads.shutdownNow();
        server.stop(0);
    }
}
