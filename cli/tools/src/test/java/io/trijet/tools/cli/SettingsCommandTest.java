// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.trijet.tools.exit.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
final class SettingsCommandTest {
    @Test
    void a_change_expects_the_previewed_state_and_is_not_repeated_after_a_conflict() throws IOException {
        var changes = new CopyOnWriteArrayList<String>();
        var node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/", exchange -> {
            var path = exchange.getRequestURI().getPath();
            var json = switch (path) {
                case "/v1/node" -> "{'node':'n0','clusterId':'c'}";
                case "/v1/replication" -> "{'node':'n0'}";
                case "/v1/config/preview" -> "{'shortened':[],'brokerNames':['a'],'counts':[],'expected':'abc'}";
                case "/v1/config" -> "{'detail':'changed since it was read'}";
                default -> "{}";
            };
            boolean isChange = path.equals("/v1/config");
            if (isChange) changes.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            var body = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
            int status = json.equals("{}") ? 404 : 200;
            exchange.sendResponseHeaders(isChange ? 409 : status, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        node.start();
        try {
            var err = new StringWriter();
            int code = CommandLineProgram.parserOf(new SettingsCommand())
                    .setErr(new PrintWriter(err, true))
                    .execute(
                            "set",
                            "retention=1h",
                            "--cluster",
                            "http://127.0.0.1:" + node.getAddress().getPort());
            assertThat(err.toString()).contains("changed since it was read");
            assertThat(code).isEqualTo(ExitCode.REJECTED);
            assertThat(changes).singleElement().asString().containsIgnoringWhitespaces("\"expected\":\"abc\"");
        } finally {
            node.stop(0);
        }
    }
}
