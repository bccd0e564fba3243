// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.answer.AnswerJson;
import io.trijet.lab.http.LabProblem;
import io.trijet.lab.http.LabServer;
import io.trijet.lab.http.TestServer;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// An errand that says a line, waits to be let go on, and says another: over real HTTP on loopback.
@Timeout(60)
final class StreamedOperationTest {
    private final Operations operations = new Operations(_ -> {});
    private final CountDownLatch mayEnd = new CountDownLatch(1);
    private final HttpClient client = HttpClient.newHttpClient();
    private LabServer server;
    private URI uri;

    @BeforeEach
    void start() throws Exception {
        int port = TestServer.freePort();
        uri = URI.create("http://localhost:" + port + "/errand");
        var followed = new StreamedOperation(operations, "bench", "measuring", (_, listener) -> {
            listener.line("{\"line\":1}");
            mayEnd.await();
            listener.line("{\"line\":2}");
            return "done";
        });
        server = TestServer.start(port, routes -> routes.get("/errand", _ -> followed));
    }

    @AfterEach
    void stop() {
        server.close();
        client.shutdownNow();
    }

    private InputStream begin() throws Exception {
        var response = client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofInputStream());
        assertThat(response.statusCode()).isEqualTo(200);
        return response.body();
    }

    private Operation operation() {
        return operations.all().getFirst();
    }

    /// Up to and with this character.
    private static String readTo(InputStream answer, char last) throws Exception {
        var text = new StringBuilder();
        do text.append((char) answer.read());
        while (text.charAt(text.length() - 1) != last);
        return text.toString();
    }

    @Test
    void a_streamed_operation_is_cancelled_when_its_client_disconnects() throws Exception {
        try (var answer = begin()) {
            assertThat(readTo(answer, '\n')).isEqualTo("{\"line\":1}\n");
            assertThat(operation().kind()).isEqualTo("bench");
            assertThat(operation().state()).isEqualTo(Operation.State.RUNNING);
        }
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> operation().state() == Operation.State.CANCELLED);
    }

    @Test
    void keepalive_spaces_do_not_break_the_json_lines() throws Exception {
        try (var answer = begin()) {
            assertThat(readTo(answer, '\n')).isEqualTo("{\"line\":1}\n");
            assertThat(readTo(answer, ' ')).isEqualTo(" ");
            mayEnd.countDown();
            var rest = new String(answer.readAllBytes(), StandardCharsets.UTF_8);
            assertThat(rest).endsWith("\n").containsOnlyOnce("\n");
            assertThat(AnswerJson.MAPPER.readTree(" " + rest).path("line").asInt(0))
                    .isEqualTo(2);
        }
        assertThat(operation().state()).isEqualTo(Operation.State.DONE);
    }

    @Test
    void a_cancellation_is_reported_as_the_last_line_of_the_stream() throws Exception {
        try (var answer = begin()) {
            readTo(answer, '\n');
            operations.cancel(operation().id());
            var last = AnswerJson.MAPPER.readTree(answer.readAllBytes());
            assertThat(last.path("type").asString("")).isEqualTo("problem");
            assertThat(last.path("detail").asString("")).isEqualTo("the operation was cancelled");
        }
    }

    @Test
    void a_failure_before_the_first_line_is_returned_as_an_http_error() throws Exception {
        int port = TestServer.freePort();
        var rejected = new StreamedOperation(operations, "bench", "measuring", (_, _) -> {
            throw LabProblem.conflict("one runs", "wait for it");
        });
        try (var _ = TestServer.start(port, routes -> routes.get("/errand", _ -> rejected))) {
            var request = HttpRequest.newBuilder(URI.create("http://localhost:" + port + "/errand"))
                    .build();
            assertThat(client.send(request, HttpResponse.BodyHandlers.ofString())
                            .statusCode())
                    .isEqualTo(409);
        }
    }
}
