// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.trijet.api.answer.OffsetReset;
import io.trijet.tools.cli.CommandLineProgram;
import io.trijet.tools.exit.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// `group reset` of more queues than one request takes, at a node that rejects one of the requests.
final class ResetInPartsTest {
    private static final int QUEUES = OffsetReset.MAX_QUEUES + 1;

    @Test
    void a_later_part_that_is_rejected_reports_how_many_queues_are_reset() throws IOException {
        assertThat(errorAfter(1))
                .contains("no leader", OffsetReset.MAX_QUEUES + " of " + QUEUES + " queues were reset")
                .doesNotContain("nothing was changed");
    }

    @Test
    void the_first_part_that_is_rejected_has_changed_nothing() throws IOException {
        assertThat(errorAfter(0)).contains("no leader", "nothing was changed");
    }

    private static String errorAfter(int acceptedParts) throws IOException {
        var node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        var address = "127.0.0.1:" + node.getAddress().getPort();
        var queues = IntStream.range(0, QUEUES)
                .mapToObj(id -> "{'topic':'T','group':'broker-a','queue':" + id + "}")
                .collect(Collectors.joining(","));
        var parts = new AtomicInteger();
        node.createContext("/", exchange -> {
            switch (exchange.getRequestURI().getPath()) {
                case "/v1/node" -> answer(exchange, 200, "{'node':'n0','clusterId':'c'}");
                case "/v1/console/reset-preview" -> answer(exchange, 200, "{'queues':[" + queues + "]}");
                case "/v1/console/reset" -> {
                    if (parts.getAndIncrement() < acceptedParts) answer(exchange, 200, "{}");
                    else answer(exchange, 409, "{'detail':'no leader','hint':'nothing was changed'}");
                }
                default -> answer(exchange, 404, "{}");
            }
        });
        node.start();
        try {
            var err = new StringWriter();
            int code = CommandLineProgram.parserOf(new Main())
                    .setOut(new PrintWriter(new StringWriter()))
                    .setErr(new PrintWriter(err, true))
                    .execute("group", "reset", "g", "--to-end", "--yes", "--cluster", "http://" + address);
            assertThat(code).as(err.toString()).isEqualTo(ExitCode.REJECTED);
            return err.toString();
        } finally {
            node.stop(0);
        }
    }

    private static void answer(HttpExchange exchange, int status, String json) throws IOException {
        var body = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }
}
