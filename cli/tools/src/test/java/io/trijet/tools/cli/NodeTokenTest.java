// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A server that wants a token, and names a file.
class NodeTokenTest {
    private static final String TOKEN = "0123456789abcdef".repeat(4);
    private static final Duration LONG = Duration.ofSeconds(20);

    @TempDir
    Path directory;

    private final List<String> authorizations = Collections.synchronizedList(new ArrayList<>());
    private HttpServer server;
    private Path file = Path.of("none");

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/v1/drain", this::answer);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void answer(HttpExchange exchange) throws IOException {
        var given = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
        authorizations.add(given);
        boolean isRight = given.equals("Bearer " + TOKEN);
        var body = (isRight ? "{}" : "{\"detail\":\"a token\",\"tokenFile\":\"" + file + "\"}")
                .getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(isRight ? 200 : 401, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private void drain() throws Failure, InterruptedException {
        try (var api = new HttpApi("http://127.0.0.1:" + server.getAddress().getPort())) {
            api.post("/v1/drain", Map.of(), LONG);
        }
    }

    @Test
    void on_the_nodes_own_machine_nobody_has_to_name_the_token() throws Exception {
        file = Files.writeString(directory.resolve("http-token"), TOKEN + "\n");
        drain();
        assertThat(authorizations).containsExactly("null", "Bearer " + TOKEN);
    }

    @ParameterizedTest
    @CsvSource({
        "id_rsa, 0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef",
        "http-token, a secret of another kind",
        "http-token, 1123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef",
    })
    void no_server_is_sent_anything_but_a_token(String name, String content) throws Exception {
        file = Files.writeString(directory.resolve(name), content);
        Assertions.assertThatExceptionOfType(Failure.class)
                .isThrownBy(this::drain)
                .matches(failure -> failure.code() == ExitCode.REJECTED);
        assertThat(authorizations).allMatch(given -> given.equals("null") || given.matches("Bearer [0-9a-f]{64}"));
    }
}
