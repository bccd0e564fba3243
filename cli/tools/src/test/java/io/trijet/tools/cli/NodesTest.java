// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class NodesTest {
    @Test
    void other_nodes_are_contacted_with_the_scheme_and_port_of_the_named_one() {
        assertThat(Nodes.withHost("https://10.0.0.1:8071", "10.0.0.2")).isEqualTo("https://10.0.0.2:8071");
        assertThat(Nodes.withHost("http://n0:8071/", "n1")).isEqualTo("http://n1:8071");
    }

    /// Else a command for one cluster would change that of a lab which happens to run on this machine.
    @Test
    void no_lab_is_asked_where_nodes_are_named() throws Exception {
        var connections = new Connections();
        connections.nodeUrls = List.of("http://192.0.2.1:8071");
        assertThat(connections.mayHaveLab()).isFalse();
    }

    private static ClusterStatus.Node node(String name, String http) {
        return new ClusterStatus.Node(name, "answers", http);
    }

    /// 192.0.2.1 is nobody's address (RFC 5737).
    @Test
    void a_command_that_names_no_node_means_the_only_one_of_this_machine() throws Exception {
        var mq1 = node("mq1", "http://192.0.2.1:8071");
        var mq2 = node("mq2", "http://127.0.0.1:8071");
        assertThat(OwnNode.among(List.of(mq1, mq2))).isEqualTo("mq2");
        assertThatThrownBy(() -> OwnNode.among(List.of(mq1))).hasMessage("no node is responding on this machine");
        assertThatThrownBy(() -> OwnNode.among(List.of(mq2, node("mq3", "https://localhost:8072"))))
                .hasMessage("this machine has more than one node: mq2, mq3");
    }

    @Test
    void the_reason_is_shown_if_all_nodes_reject_the_request() throws Exception {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            var body = "{\"detail\":\"this needs a user\"}".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(401, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        try {
            var connections = new Connections();
            connections.nodeUrls =
                    List.of("http://127.0.0.1:" + server.getAddress().getPort());
            assertThatThrownBy(() -> new Nodes(connections).all(Optional.empty()))
                    .hasMessage("this needs a user")
                    .asInstanceOf(InstanceOfAssertFactories.type(Failure.class))
                    .extracting(Failure::code)
                    .isEqualTo(ExitCode.REJECTED);
        } finally {
            server.stop(0);
        }
    }

    /// A pod's `preStop` hook has only its own node's URL, and often runs on a busy machine.
    @Test
    @Tag("long")
    void the_only_specified_node_is_found_although_it_is_too_slow_for_a_probe() throws Exception {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        var busy = CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS);
        server.createContext("/v1/node", exchange -> busy.execute(() -> respondAsNode(exchange)));
        server.start();
        try {
            var url = "http://127.0.0.1:" + server.getAddress().getPort();
            var nodes = new Nodes(new Connections(Map.of("TRIJET_URL", url), Path.of("missing.conf")));
            assertThat(nodes.named(nodes.lab())).containsExactly(node("n0", url));
        } finally {
            server.stop(0);
        }
    }

    private static void respondAsNode(HttpExchange exchange) {
        try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("{\"node\":\"n0\"}".getBytes(StandardCharsets.UTF_8));
        } catch (IOException _) {
            // A probe has timed out and closed its connection.
        }
    }

    /// Whoever comes: programs of other tests may still look for a server at this port.
    private static void answerAll(ServerSocket socket) {
        while (!socket.isClosed()) {
            try {
                var connection = socket.accept();
                Thread.ofPlatform().daemon().start(() -> answerInPlainText(connection));
            } catch (IOException _) {
                return; // The test is over.
            }
        }
    }

    private static void answerInPlainText(Socket caller) {
        try (var connection = caller) {
            // Answers what the caller said, and lets it hang up: a connection that is closed before is only
            // reset.
            assertThat(connection.getInputStream().readNBytes(1)).isNotEmpty();
            connection.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            connection.getInputStream().readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void where_tls_fails_the_hint_says_what_to_do() throws Exception {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var api = new HttpApi("https://127.0.0.1:" + socket.getLocalPort())) {
            Thread.ofPlatform().daemon().start(() -> answerAll(socket));
            assertThatThrownBy(() -> api.get("/v1/node", Duration.ofSeconds(20)))
                    .asInstanceOf(InstanceOfAssertFactories.type(Failure.class))
                    .extracting(Failure::hint)
                    .asString()
                    .contains("http://");
        }
    }
}
