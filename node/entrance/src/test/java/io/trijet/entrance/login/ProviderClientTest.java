// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.login;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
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
            assertThatThrownBy(() -> client.get(page))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("did not answer within 500 ms");
            answering.join();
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
