// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.health;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

final class HealthPortTest {
    private static final String HOST = "127.0.0.1";
    private static final String CHECK = "GET /up HTTP/1.0\r\n\r\n";
    private static final String UP = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
    private static final String VERSION_2 = "\r\n\r\n\0\r\nQUIT\n";

    private final AtomicInteger dropped = new AtomicInteger();
    private final List<Socket> sockets = new ArrayList<>();
    private HealthPort port;

    private HealthPort open(int number, Duration deadline) throws IOException {
        return new HealthPort(
                new Address(HOST, number),
                (path, _) -> path.equals("/up") ? 200 : 503,
                deadline,
                dropped::incrementAndGet);
    }

    @BeforeEach
    void start() throws IOException {
        port = open(0, Duration.ofHours(1));
    }

    @AfterEach
    void stop() throws IOException {
        for (var socket : sockets) socket.close();
        port.close();
    }

    private Socket connect(String from) throws IOException {
        var socket = new Socket(HOST, port.address().port(), InetAddress.ofLiteral(from), 0);
        sockets.add(socket);
        socket.setSoTimeout(30_000);
        socket.setTcpNoDelay(true);
        return socket;
    }

    private static String exchange(Socket socket, String... pieces) throws IOException {
        for (var piece : pieces) socket.getOutputStream().write(piece.getBytes(ISO_8859_1));
        return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
    }

    private String ask(String... pieces) throws IOException {
        return exchange(connect(HOST), pieces);
    }

    @Test
    void a_check_passes_with_any_proxy_header_or_none_whole_or_byte_by_byte() throws IOException {
        var local = VERSION_2 + "\40\0\0\0";
        var withExtension = VERSION_2 + "\41\21\0\21" + "\12\0\0\1\12\0\0\2\1\1\2\2" + "\352\0\2id";
        for (var header :
                List.of("", "PROXY TCP4 10.0.0.1 10.0.0.2 1 2\r\n", "PROXY UNKNOWN\r\n", local, withExtension)) {
            assertThat(ask(header + CHECK)).as(header).isEqualTo(UP);
            assertThat(ask((header + CHECK).split("", -1))).as(header).isEqualTo(UP);
        }
        assertThat(dropped).hasValue(0);
    }

    @Test
    void a_check_may_use_any_host_name_and_any_read_only_method() throws IOException {
        for (var method : List.of("GET", "HEAD", "OPTIONS"))
            assertThat(ask(method + " /u%70;a=b?c=d HTTP/1.1\r\nHost: balancer:10911\r\n\r\n"))
                    .isEqualTo(UP);
        assertThat(ask("GET /down HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 503");
        assertThat(ask("POST /up HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 404");
    }

    @Test
    void malformed_input_ends_only_its_connection() throws IOException {
        assertThat(ask("PROXY nonsense of some length\r\n" + CHECK)).isEmpty();
        assertThat(ask("this is not HTTP at all\r\n")).startsWith("HTTP/1.1 400");
        assertThat(ask("GET /%zz HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 400");
        assertThat(ask(CHECK + CHECK)).isEqualTo(UP);
    }

    @Test
    void headers_are_limited() throws IOException {
        var longest = "GET /up HTTP/1.0\r\nA: " + "a".repeat(HealthExchange.MAX_HEADER_BYTES - 3);

        assertThat(ask(longest + "\r\n\r\n")).isEqualTo(UP);
        assertThat(ask(longest + "a\r\n")).startsWith("HTTP/1.1 400");
    }

    @Test
    void at_the_connection_limit_a_check_replaces_the_oldest_connection() throws IOException {
        for (int i = 1; i < HealthPort.MAX_CONNECTIONS; i++) connect(HOST);
        assertThat(ask(CHECK)).isEqualTo(UP);
        assertThat(dropped).hasValue(0);

        connect(HOST);

        assertThat(ask(CHECK)).isEqualTo(UP);
        assertThat(dropped).hasValue(1);
        assertThat(exchange(sockets.getFirst())).isEmpty();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void a_peer_with_many_idle_connections_displaces_only_its_own() throws IOException {
        var balancer = connect("127.0.0.2");
        for (int i = 0; i < 2 * HealthPort.MAX_CONNECTIONS; i++) connect(HOST);

        assertThat(ask(CHECK)).isEqualTo(UP);
        assertThat(exchange(balancer, CHECK)).isEqualTo(UP);
    }

    @Test
    void a_connection_without_a_request_is_closed_at_its_deadline() throws IOException {
        port.close();
        port = open(0, Duration.ofMillis(10));

        assertThat(ask()).isEmpty();
        assertThat(dropped).hasValue(1);
    }

    @Test
    void the_error_for_a_taken_port_names_the_key() {
        assertThatThrownBy(() -> open(port.address().port(), Duration.ZERO))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("health-listen");
    }
}
