// SPDX-License-Identifier: Apache-2.0
package io.trijet.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.trijet.protocol.access.Credentials;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ApiClientTest {
    private static final Duration LONG = Duration.ofSeconds(20);
    private static final Duration SHORT = Duration.ofMillis(300);
    private static final String TOKEN = "0123456789abcdef".repeat(4);
    private static final Credentials USER = new Credentials("anna", "secret");

    @TempDir
    private Path directory;

    private final List<String> asked = Collections.synchronizedList(new ArrayList<>());

    private static ApiAccess as(Optional<Credentials> user) {
        return ApiAccess.of(() -> user);
    }

    private static URI uri(String scheme, int port) {
        return URI.create(scheme + "://127.0.0.1:" + port + "/v1/node");
    }

    /// Says this to each caller, and leaves the connection open, as a node does that froze meanwhile.
    private static ServerSocket frozen(String said, ConcurrentLinkedQueue<Socket> callers) throws IOException {
        var server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().start(() -> {
            try {
                while (true) {
                    var caller = server.accept();
                    callers.add(caller);
                    caller.getOutputStream().write(said.getBytes(UTF_8));
                }
            } catch (IOException e) {
                // The test is over.
            }
        });
        return server;
    }

    @Test
    void a_server_that_freezes_in_an_answer_is_waited_for_until_the_deadline() throws Exception {
        var callers = new ConcurrentLinkedQueue<Socket>();
        try (var server = frozen("HTTP/1.1 200 OK\r\nContent-Length: 1000\r\n\r\nhalf", callers);
                var client = new ApiClient(false, LONG, as(Optional.empty()))) {
            assertThatThrownBy(() -> client.get(uri("http", server.getLocalPort()), SHORT))
                    .isInstanceOf(HttpTimeoutException.class)
                    .hasMessageContaining("did not respond within 0.3 s");
        }
        for (var caller : callers) caller.close();
    }

    @Test
    void a_tls_failure_is_distinguished_from_a_refused_connection() throws Exception {
        var callers = new ConcurrentLinkedQueue<Socket>();
        try (var plain = frozen("HTTP/1.1 400 Bad Request\r\n\r\n", callers);
                var silent = new Socket();
                var client = new ApiClient(true, LONG, as(Optional.empty()))) {
            assertThatThrownBy(() -> client.get(uri("https", plain.getLocalPort()), LONG))
                    .isInstanceOfSatisfying(
                            TlsFailure.class,
                            failure -> assertThat(failure.remedy()).contains("http://"));
            // Bound and not listening: connections are refused, and nobody else can take the port.
            silent.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            assertThatThrownBy(() -> client.get(uri("https", silent.getLocalPort()), LONG))
                    .isInstanceOf(ConnectException.class)
                    .hasMessage("cannot connect to https://127.0.0.1:" + silent.getLocalPort());
        }
        for (var caller : callers) caller.close();
    }

    private HttpServer wanting(String authorization, String tokenFile) throws IOException {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/v1/node", exchange -> answer(exchange, authorization, tokenFile));
        server.start();
        return server;
    }

    private void answer(HttpExchange exchange, String wanted, String tokenFile) throws IOException {
        var given = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
        asked.add(given);
        var body = ("{\"detail\":\"no\",\"tokenFile\":\"" + tokenFile + "\"}").getBytes(UTF_8);
        exchange.sendResponseHeaders(given.equals(wanted) ? 200 : 401, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    @Test
    void the_client_tries_the_user_before_the_local_token_and_remembers_the_accepted_credential() throws Exception {
        var file = Files.writeString(directory.resolve("http-token"), TOKEN + "\n");
        var server = wanting("Bearer " + TOKEN, file.toString());
        try (var client = new ApiClient(false, LONG, as(Optional.of(USER)))) {
            var uri = uri("http", server.getAddress().getPort());
            assertThat(client.get(uri, LONG).isOk()).isTrue();
            assertThat(client.get(uri, LONG).isOk()).isTrue();
            assertThat(asked).containsExactly("null", USER.basic(), "Bearer " + TOKEN, "Bearer " + TOKEN);
        } finally {
            server.stop(0);
        }
    }

    @Test
    void an_explicit_token_is_the_only_credential_sent() throws Exception {
        var server = wanting("Bearer other", "");
        try (var client =
                new ApiClient(false, LONG, new ApiAccess(Optional.of(TOKEN), List.of(), () -> Optional.of(USER)))) {
            assertThat(client.get(uri("http", server.getAddress().getPort()), LONG)
                            .status())
                    .isEqualTo(401);
            assertThat(asked).containsExactly("Bearer " + TOKEN);
        } finally {
            server.stop(0);
        }
    }
}
