// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.helidon.webserver.WebServer;
import io.trijet.broker.log.ChecksumCaller;
import io.trijet.broker.log.LogChecksum;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ChecksumRouteTest {
    private final BlockingQueue<ChecksumCaller> callers = new LinkedBlockingQueue<>();
    private final ChecksumRoute route = new ChecksumRoute(
            (_, _, _, caller) -> callers.add(caller),
            () -> true,
            page -> (page + "\n").getBytes(UTF_8),
            Duration.ofMillis(20));
    private final WebServer server = WebServer.builder()
            .address(InetAddress.getLoopbackAddress())
            .port(0)
            .shutdownHook(false)
            .routing(routing -> routing.get("/", (_, response) -> route.answer(response, "g", 0, 8)))
            .build()
            .start();

    @AfterEach
    void stop() {
        server.stop();
    }

    private Socket asked() throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
        socket.setSoTimeout(10_000);
        socket.getOutputStream().write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8));
        return socket;
    }

    private ChecksumCaller caller() throws InterruptedException {
        var caller = callers.poll(10, TimeUnit.SECONDS);
        assertThat(caller).isNotNull();
        return caller;
    }

    /// Up to and with `end`.
    private static String read(InputStream in, String end) throws IOException {
        var text = new StringBuilder();
        while (text.indexOf(end) < 0) {
            int next = in.read();
            if (next < 0) throw new IOException("ended after " + text);
            text.append((char) next);
        }
        return text.toString();
    }

    @Test
    void a_slow_response_is_kept_alive_with_empty_lines() throws Exception {
        try (var socket = asked()) {
            var caller = caller();
            assertThat(read(socket.getInputStream(), "\r\n\r\n")).contains("200 OK", "application/json");
            // Two chunks of one byte each.
            assertThat(read(socket.getInputStream(), "1\r\n\n\r\n1\r\n\n\r\n")).isNotEmpty();
            caller.done(new LogChecksum(0, 8, 0xABCD));
            assertThat(read(socket.getInputStream(), "0\r\n\r\n")).contains("checksum=0000abcd");
            assertThat(caller.isGone()).as("it has what it waited for").isTrue();
        }
    }

    @Test
    void a_caller_that_hangs_up_is_noticed_so_that_the_run_can_end() throws Exception {
        ChecksumCaller caller;
        try (var socket = asked()) {
            caller = caller();
            read(socket.getInputStream(), "\r\n\r\n");
            assertThat(caller.isGone()).isFalse();
        }
        await().atMost(Duration.ofSeconds(60)).until(caller::isGone);
    }

    @Test
    void a_computation_that_fails_late_aborts_the_response() throws Exception {
        try (var socket = asked()) {
            var caller = caller();
            read(socket.getInputStream(), "1\r\n\n\r\n");

            caller.failed();

            await().atMost(Duration.ofSeconds(60)).until(caller::isGone);
            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                    .doesNotContain("0\r\n\r\n");
        }
    }

    /// What was sent so far is no document, so it must not look like a whole answer.
    @Test
    void a_late_rejection_aborts_the_response() throws Exception {
        try (var socket = asked()) {
            var caller = caller();
            read(socket.getInputStream(), "1\r\n\n\r\n");
            caller.rejected("another range is being read");
            var rest = new String(socket.getInputStream().readAllBytes(), UTF_8);
            assertThat(rest).doesNotContain("0\r\n\r\n");
        }
    }
}
