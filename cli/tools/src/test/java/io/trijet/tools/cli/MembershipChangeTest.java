// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// `trijet node remove n0` against stand-ins for n0 and n1. The command is connected to n0.
final class MembershipChangeTest {
    private static final int OUTCOME_UNKNOWN = 504;

    /// The number of further responses in which n1 lists n0 as a member.
    private final AtomicInteger outdatedCount = new AtomicInteger();

    /// The number of further probes that succeed.
    private final AtomicInteger probeCount = new AtomicInteger(Integer.MAX_VALUE);

    @Test
    void a_removal_succeeds_although_the_removed_node_loses_the_leaders_response() throws IOException {
        // Once before the removal, and once after it.
        outdatedCount.set(2);

        assertThat(remove(OUTCOME_UNKNOWN)).startsWith("0 ").contains("n0 left the cluster");
    }

    @Test
    void the_outcome_stays_unknown_while_the_others_list_the_node() throws IOException {
        outdatedCount.set(Integer.MAX_VALUE);

        assertThat(remove(OUTCOME_UNKNOWN))
                .startsWith("75 ")
                .contains("not completed")
                .doesNotContain("left the cluster");
    }

    @Test
    void a_node_that_never_knew_the_member_does_not_confirm_its_removal() throws IOException {
        outdatedCount.set(0);

        assertThat(remove(OUTCOME_UNKNOWN)).startsWith("75 ").doesNotContain("left the cluster");
    }

    @Test
    void a_rejected_removal_is_reported() throws IOException {
        outdatedCount.set(1);

        assertThat(remove(409)).doesNotStartWith("0 ").contains("not completed");
    }

    @Test
    void a_failed_discovery_does_not_prevent_the_removal() throws IOException {
        probeCount.set(2);

        assertThat(remove(200)).startsWith("0 ").contains("n0 left the cluster");
        assertThat(probeCount).hasNegativeValue();
    }

    /// Runs the command, and returns its exit code and all that it prints.
    private String remove(int lastStatus) throws IOException {
        var leaving = start("n0", lastStatus);
        var staying = start("n1", lastStatus);
        try {
            var printed = new StringWriter();
            var out = new PrintWriter(printed, true);
            int code = CommandLineProgram.parserOf(new NodeActions())
                    .setOut(out)
                    .setErr(out)
                    .execute("remove", "n0", "--linger", "0", "--node-urls", url(leaving) + "," + url(staying));
            return code + " " + printed;
        } finally {
            leaving.stop(0);
            staying.stop(0);
        }
    }

    private static String url(HttpServer server) {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private HttpServer start(String node, int lastStatus) throws IOException {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            if (new String(exchange.getRequestBody().readAllBytes(), UTF_8).contains("\"left\""))
                respond(exchange, lastStatus, "{\"detail\": \"not completed\"}");
            else if (exchange.getRequestURI().getPath().equals("/v1/voters")) respond(exchange, 200, voters(node));
            else if (exchange.getRequestURI().getPath().equals("/v1/node") && probeCount.getAndDecrement() <= 0)
                respond(exchange, 503, "{}");
            else respond(exchange, 200, "{\"node\": \"" + node + "\"}");
        });
        server.start();
        return server;
    }

    private String voters(String node) {
        boolean listsLeaving = node.equals("n0") || outdatedCount.getAndDecrement() > 0;
        return """
            {"wanted": ["n1", "n2", "n3"], "members": [%s"n1", "n2", "n3"], "copies": 3}
            """.formatted(listsLeaving ? "\"n0\", " : "");
    }

    private static void respond(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
        }
    }
}
