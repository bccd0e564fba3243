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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// `trijet recover` against a stand-in for n2, after the zone of n0 and n1 was lost under `ack-zones = 2`. broker-a
/// has lost its majority, and broker-b has kept it.
final class RecoverCommandTest {
    /// The number of further reports in which the node refuses clients.
    private final AtomicInteger shutCount = new AtomicInteger();

    private boolean isRelaxed;
    private String refusals = "";

    @Test
    void recover_fails_if_a_broker_name_still_cannot_acknowledge_without_the_second_zone() throws IOException {
        assertThat(recover())
                .startsWith("1 ")
                .contains("broker-a was recovered", "sends to broker-b still fail", "zone relax", "are lost")
                .doesNotContain("sends to broker-a");
        assertThat(recover("--broker-name", "broker-a")).startsWith("0 ");

        isRelaxed = true;
        assertThat(recover()).startsWith("0 ");
    }

    @Test
    void only_the_leaders_rejections_count() throws IOException {
        isRelaxed = true;
        refusals = "\"sends to broker-a, broker-b are rejected on this node: the disk is full\"";

        assertThat(recover())
                .startsWith("1 ")
                .contains("sends to broker-a still fail: the disk is full")
                .doesNotContain("sends to broker-b");
    }

    @Test
    void recover_waits_until_the_leader_accepts_clients() throws IOException {
        shutCount.set(5);

        assertThat(recover("--broker-name", "broker-a")).startsWith("0 ");
        assertThat(shutCount).hasNegativeValue();
    }

    @Test
    void the_dry_run_and_the_result_name_the_nodes_to_fence() throws IOException {
        assertThat(recover("--dry-run")).contains("add '--without n0,n1' to your usual");
        assertThat(recover()).contains("add '--without n0,n1' to your usual");
    }

    /// Runs the command, and returns its exit code and all that it prints.
    private String recover(String... options) throws IOException {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
        try {
            var line = new ArrayList<>(List.of(
                    "--node-urls", "http://127.0.0.1:" + server.getAddress().getPort()));
            line.addAll(List.of(options));
            var printed = new StringWriter();
            var out = new PrintWriter(printed, true);
            int code = CommandLineProgram.parserOf(new RecoverCommand())
                    .setOut(out)
                    .setErr(out)
                    .execute(line.toArray(String[]::new));
            return code + " " + printed;
        } finally {
            server.stop(0);
        }
    }

    private void answer(HttpExchange exchange) throws IOException {
        var body = switch (exchange.getRequestURI().getPath()) {
            case "/v1/recovery" -> recovery(exchange.getRequestMethod().equals("GET") ? "possible" : "done");
            case "/v1/replication" -> replication();
            default -> "{\"node\": \"n2\"}";
        };
        try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
        }
    }

    private static String recovery(String verdict) {
        return """
            {"node": "n2", "brokerNames": [
              {"brokerName": "broker-a", "verdict": "%s", "founder": "n2",
               "replicas": [{"node": "n0"}, {"node": "n1"}, {"node": "n2", "answers": true}]},
              {"brokerName": "broker-b", "verdict": "needless",
               "replicas": [{"node": "n0"}, {"node": "n2", "answers": true}, {"node": "n3", "answers": true}]}]}
            """.formatted(verdict);
    }

    private String replication() {
        return """
            {"shutBecause": %s, "refusals": [%s],
             "zones": {"ofNodes": {"n0": "east", "n2": "west", "n3": "west"}, "ackZones": 2, "relaxed": %s},
             "groups": [
              {"group": "broker-a", "role": "leader", "leader": "n2", "replicas": [{"node": "n2", "state": "ALIVE"}]},
              {"group": "broker-b", "role": "follower", "leader": "n3", "replicas": [
                {"node": "n0", "state": "SUSPECT"}, {"node": "n2", "state": "ALIVE"}, {"node": "n3", "state": "ALIVE"}]}]}
            """.formatted(shutCount.getAndDecrement() > 0 ? "\"no majority\"" : "null", refusals, isRelaxed);
    }
}
