// SPDX-License-Identifier: Apache-2.0
package io.trijet.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.helidon.common.buffers.BufferData;
import io.helidon.http.Method;
import io.helidon.http.PathMatchers;
import io.helidon.webserver.WebServer;
import io.helidon.webserver.WebServerConfig;
import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.spi.ServerConnectionSelector;
import io.trijet.http.HttpConnections.Limits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Callers as raw sockets, which stop where they like.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HttpConnectionsTest {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final Duration SHORT = Duration.ofMillis(100);
    private static final String WHOLE = "GET /small HTTP/1.1\r\nHost: x\r\n\r\n";
    private static final int LARGE_BYTES = 16 << 20;

    private final List<AutoCloseable> open = new ArrayList<>();
    private final Semaphore closed = new Semaphore(0);
    private final CountDownLatch isHandling = new CountDownLatch(1);
    private final CountDownLatch mayAnswer = new CountDownLatch(1);
    private int port;

    private void start(Limits limits) {
        start(limits, _ -> {});
    }

    private void start(Limits limits, Consumer<WebServerConfig.Builder> overrides) {
        var builder = WebServer.builder()
                .address(InetAddress.getLoopbackAddress())
                .port(0)
                .shutdownHook(false)
                .routing(this::routes);
        open.add(HttpConnections.of(builder, limits, closed::release));
        overrides.accept(builder);
        var server = builder.build().start();
        open.add(server::stop);
        port = server.port();
    }

    private void routes(HttpRouting.Builder routing) {
        var reading = Method.predicate(Method.GET, Method.HEAD);
        routing.route(reading, PathMatchers.create("/small"), (_, response) -> response.send("small"))
                .route(reading, PathMatchers.create("/streamed"), (_, response) -> {
                    try (var out = response.outputStream()) {
                        for (int i = 0; i < 1_000; i++)
                            out.write(("line " + i + "\n").getBytes(StandardCharsets.UTF_8));
                    }
                })
                .get("/large", (_, response) -> response.send(new byte[LARGE_BYTES]))
                .get("/late", (_, response) -> {
                    isHandling.countDown();
                    mayAnswer.await();
                    response.send("late");
                })
                .post("/unread", (_, response) -> response.status(401).send("rejected"))
                .post(
                        "/body",
                        (request, response) -> response.send(request.content().as(String.class)));
    }

    @AfterEach
    void closeAll() throws Exception {
        for (var each : open.reversed()) each.close();
    }

    private Socket say(String text) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), port);
        open.add(socket);
        socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
        return socket;
    }

    /// What comes until `end` has come or the server closes.
    private static String receive(Socket socket, String end) throws IOException {
        var text = new StringBuilder();
        while (!text.toString().endsWith(end)) {
            int next = socket.getInputStream().read();
            if (next < 0) break;
            text.append((char) next);
        }
        return text.toString();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "G",
                "GET /small HTTP/1.1\r\n",
                "GET /small HTTP/1.1\r\nHost: x\r\n",
                "POST /body HTTP/1.1\r\nHost: x\r\nContent-Length: 10\r\n\r\n12345",
                WHOLE + "GET /small",
            })
    void half_a_request_is_closed_at_its_deadline(String half) throws Exception {
        start(new Limits(10, LONG, SHORT, LONG, 1));
        try (var socket = say(half)) {
            // Ends when the server closes.
            receive(socket, "never");
            closed.acquire();
        }
    }

    @Test
    void a_connection_that_sends_nothing_is_closed_at_the_idle_timeout() throws Exception {
        start(new Limits(10, SHORT, LONG, LONG, 1));
        receive(say(""), "never");
        closed.acquire();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\26\3\1\0\100\1"})
    void an_unfinished_tls_handshake_is_closed_when_idle_for_too_long(String half) throws Exception {
        start(new Limits(10, SHORT, LONG, LONG, 1), server -> server.tls(_ -> {}));
        receive(say(half), "never");
        closed.acquire();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\26\3\1\0\100\1"})
    void an_unfinished_tls_handshake_is_closed_when_its_caller_leaves(String half) throws Exception {
        start(new Limits(10, LONG, LONG, LONG, 1), server -> server.tls(_ -> {}));
        var caller = say(half);
        caller.shutdownOutput();
        assertThat(receive(caller, "never")).doesNotContain("HTTP");
    }

    @Test
    void a_client_that_does_not_read_is_closed_at_the_response_deadline() throws Exception {
        start(new Limits(10, LONG, LONG, SHORT, LARGE_BYTES));
        say("GET /large HTTP/1.1\r\nHost: x\r\n\r\n");
        closed.acquire();
    }

    @Test
    void a_slow_handler_is_not_subject_to_the_connection_deadlines() throws Exception {
        start(new Limits(10, LONG, SHORT, SHORT, 1));
        var late = say("GET /late HTTP/1.1\r\nHost: x\r\n\r\n");
        isHandling.await();
        // Deadlines pass meanwhile, as this one shows.
        receive(say("G"), "never");
        mayAnswer.countDown();
        assertThat(receive(late, "late")).startsWith("HTTP/1.1 200");
    }

    @Test
    void a_new_caller_is_served_although_stalled_connections_fill_the_limit() throws Exception {
        int max = 8;
        start(new Limits(max, LONG, LONG, LONG, 1));
        for (int i = 0; i < 3 * max; i++) say(i % 2 == 0 ? "" : "GET /sm");
        for (int i = 0; i < max; i++) say("GET /large HTTP/1.1\r\nHost: x\r\n\r\n");
        assertThat(receive(say(WHOLE), "small")).startsWith("HTTP/1.1 200");
    }

    @Test
    void a_connection_that_is_busy_with_a_request_is_not_closed_for_another() throws Exception {
        start(new Limits(2, LONG, LONG, LONG, 1));
        var late = say("GET /late HTTP/1.1\r\nHost: x\r\n\r\n");
        isHandling.await();
        for (int i = 0; i < 5; i++) assertThat(receive(say(WHOLE), "small")).startsWith("HTTP/1.1 200");
        mayAnswer.countDown();
        assertThat(receive(late, "late")).startsWith("HTTP/1.1 200");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/small", "/streamed"})
    void a_head_request_gets_the_response_of_a_get_without_its_body(String path) throws Exception {
        start(Limits.standard(10));
        var caller = say("HEAD " + path + " HTTP/1.1\r\nHost: x\r\n\r\n" + WHOLE);
        var answers = receive(caller, "\r\n\r\nsmall");
        assertThat(answers.split("HTTP/1.1 200", -1)).hasSize(3);
        assertThat(answers.indexOf("\r\n\r\nHTTP/1.1 200")).isPositive();
    }

    @ParameterizedTest
    @ValueSource(strings = {"close", "Close", "keep-alive, close"})
    void connection_close_ends_the_connection_after_the_response(String option) throws Exception {
        start(new Limits(10, LONG, LONG, LONG, 1));
        for (var method : List.of("GET", "HEAD")) {
            var caller = say(method + " /small HTTP/1.1\r\nHost: x\r\nConnection: " + option + "\r\n\r\n");
            assertThat(receive(caller, "never")).startsWith("HTTP/1.1 200");
        }
        var two = say("GET /small HTTP/1.1\r\nHost: x\r\nConnection: " + option + "\r\n\r\n" + WHOLE);
        assertThat(receive(two, "never")).containsOnlyOnce("HTTP/1.1 200");
    }

    @Test
    void a_body_with_expect_continue_is_read_before_the_connection_closes() throws Exception {
        start(new Limits(10, LONG, LONG, LONG, 1));
        var headers = List.of("Host: x", "Connection: close", "Content-Length: 4", "Expect: 100-continue");
        var caller = say("POST /body HTTP/1.1\r\n" + String.join("\r\n", headers) + "\r\n\r\n");
        assertThat(receive(caller, "\r\n\r\n")).startsWith("HTTP/1.1 100");
        caller.getOutputStream().write("text".getBytes(StandardCharsets.UTF_8));
        assertThat(receive(caller, "never")).startsWith("HTTP/1.1 200").endsWith("text");
    }

    /// HAProxy's checks, nginx before 1.29.7, `ab`: with and without a host, and with bytes one by one.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET /small HTTP/1.0\r\n\r\n",
                "GET /small HTTP/1.0\r\nHost: balancer\r\nConnection: Keep-Alive\r\n\r\n",
                "\r\nPOST /body HTTP/1.0\r\nExpect: 100-continue\r\nContent-Length: 5\r\n\r\nsmall",
            })
    void http_1_0_is_answered_and_the_connection_ends(String request) throws Exception {
        start(new Limits(10, LONG, LONG, LONG, 1));
        assertThat(receive(say(request), "never")).startsWith("HTTP/1.1 200").endsWith("\r\n\r\nsmall");
        var slow = say("");
        slow.setTcpNoDelay(true);
        for (byte next : request.getBytes(StandardCharsets.UTF_8))
            slow.getOutputStream().write(next);
        assertThat(receive(slow, "never")).startsWith("HTTP/1.1 200").endsWith("\r\n\r\nsmall");
    }

    /// Proxies ask so. A body that is taken for a request would lack their headers, and pass for a local one.
    @ParameterizedTest
    @ValueSource(strings = {"{}", WHOLE})
    void a_last_request_ends_the_connection_also_if_its_body_was_not_read(String body) throws Exception {
        start(new Limits(10, LONG, LONG, LONG, 1));
        var head = "POST /unread HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: " + body.length();
        assertThat(receive(say(head + "\r\n\r\n" + body), "never"))
                .startsWith("HTTP/1.1 401")
                .doesNotContain("HTTP/1.1 200");
    }

    @Test
    void http_1_0_gets_no_chunks() throws Exception {
        start(new Limits(10, LONG, LONG, LONG, 1));
        var answer = receive(say("GET /streamed HTTP/1.0\r\n\r\n"), "never");
        assertThat(answer.toLowerCase(Locale.ROOT)).doesNotContain("transfer-encoding");
        var lines = answer.substring(answer.indexOf("\r\n\r\n") + 4).split("\n", -1);
        assertThat(lines).hasSize(1_001).startsWith("line 0", "line 1").endsWith("line 999", "");
        assertThat(receive(say("HEAD /streamed HTTP/1.0\r\n\r\n"), "never")).endsWith("\r\n\r\n");
    }

    /// A greeting of TLS, a frame of RocketMQ, noise.
    @ParameterizedTest
    @ValueSource(strings = {"\u0016\u0003\u0001\u0002", "\u0000\u0000\u0001\u0005\u0000", "\u007f", " GET", "AB\u0001"})
    void a_connection_that_sends_no_http_request_is_closed_at_once(String bytes) throws Exception {
        start(new Limits(10, LONG, LONG, LONG, 1));
        assertThat(receive(say(bytes), "never")).isEmpty();
        assertThat(closed.availablePermits()).isZero();
    }

    @Test
    @Tag("long")
    void the_librarys_own_idle_check_sees_how_long_a_connection_was_idle() throws Exception {
        start(
                new Limits(10, LONG, LONG, LONG, 1),
                server -> server.idleConnectionTimeout(SHORT).idleConnectionPeriod(SHORT));

        assertThat(say("").getInputStream().read()).isNegative();
        assertThat(closed.availablePermits()).isZero();
    }

    @Test
    void the_protocol_is_identified_by_a_request_line_of_any_length() {
        try (var connections = HttpConnections.of(WebServer.builder(), Limits.standard(1), closed::release)) {
            assertThat(connections.bytesToIdentifyConnection()).isZero();
            assertThat(connections.supports(BufferData.create(WHOLE)))
                    .isEqualTo(ServerConnectionSelector.Support.SUPPORTED);
            assertThat(connections.supports(BufferData.create("PRI * HTTP/2.0\r\n")))
                    .isEqualTo(ServerConnectionSelector.Support.UNSUPPORTED);
        }
    }
}
