// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Providers that do not answer as they should.
final class ProviderClientTest {
    private static final byte[] HALF_AN_ANSWER =
            "HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\n{".getBytes(StandardCharsets.US_ASCII);

    @Test
    @Timeout(20)
    void an_answer_that_stops_halfway_is_not_awaited_for_ever() throws Exception {
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var answering = Thread.ofVirtual().start(() -> answerHalf(server));
            var client = new ProviderClient(Optional.empty(), Duration.ofMillis(500));
            var page = URI.create("http://127.0.0.1:" + server.getLocalPort() + "/");
            assertThatThrownBy(() -> client.send(new HTTPRequest(HTTPRequest.Method.GET, page)))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("did not respond within 500 ms");
            answering.join();
        }
    }

    @Test
    void an_answer_has_a_size_limit() throws Exception {
        assertThat(answered(200, ProviderClient.MAX_RESPONSE_BYTES)).hasSize(ProviderClient.MAX_RESPONSE_BYTES);
        assertThatThrownBy(() -> answered(200, ProviderClient.MAX_RESPONSE_BYTES + 1))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("exceeds");
    }

    @Test
    void a_redirect_is_not_followed() {
        assertThatThrownBy(() -> answered(302, 1)).hasMessageContaining("/first answered 302");
    }

    /// Asks a server that answers with this status, a body of this size, and another of its pages as `Location`.
    private static String answered(int status, int bodyBytes) throws IOException {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/first", exchange -> {
            exchange.getResponseHeaders().add("Location", "/second");
            exchange.sendResponseHeaders(status, bodyBytes);
            try (var body = exchange.getResponseBody()) {
                body.write(new byte[bodyBytes]);
            }
        });
        server.start();
        try {
            var page = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/first");
            return new ProviderClient(Optional.empty(), Duration.ofSeconds(30))
                    .send(new HTTPRequest(HTTPRequest.Method.GET, page));
        } finally {
            server.stop(0);
        }
    }

    /// Returns once the client has closed the connection.
    private static void answerHalf(ServerSocket server) {
        try (var connection = server.accept()) {
            connection.getOutputStream().write(HALF_AN_ANSWER);
            connection.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException _) {
            // Closed by the client.
        }
    }
}
