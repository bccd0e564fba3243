// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.trijet.api.answer.BalancerTargets;
import io.trijet.environment.Address;
import io.trijet.harness.balancer.Haproxy;
import io.trijet.harness.rounds.Polling;
import io.trijet.tools.balancer.HaproxyConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which node the real HAProxy chooses with the generated file. The nodes are stubs with given health statuses.
@Tag("long")
@Tag("needs:haproxy")
final class HaproxyFallbackTest {
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();
    private static final List<String> NODES = List.of("mq1", "mq2", "mq3");

    private final List<HttpServer> stubs = new ArrayList<>();
    private volatile List<Integer> statuses = List.of(200, 200, 200);

    @TempDir
    private Path directory;

    @AfterEach
    void stopStubs() {
        stubs.forEach(stub -> stub.stop(0));
    }

    @Test
    void an_avoided_node_comes_after_a_healthy_one_and_before_one_that_refuses_clients() throws Exception {
        int port;
        try (var free = new ServerSocket(0, 1, HOST)) {
            port = free.getLocalPort();
        }
        var nodes = new ArrayList<BalancerTargets>();
        for (var name : NODES) nodes.add(startStub(name, port));
        var file = new HaproxyConfig(nodes, Set.of(), HOST.getHostAddress(), Optional.empty()).text();

        try (var _ = Haproxy.start(file, directory, new Address(HOST.getHostAddress(), port))) {
            assertChosen(port, List.of(503, 404, 200), "mq3");
            assertChosen(port, List.of(503, 404, 503), "mq2");
            assertChosen(port, List.of(503, 503, 503), "mq1");
            assertChosen(port, List.of(503, 503, 404), "mq3");
        }
    }

    private BalancerTargets startStub(String name, int publicPort) throws IOException {
        var stub = HttpServer.create(new InetSocketAddress(HOST, 0), 0);
        stubs.add(stub);
        stub.createContext("/", exchange -> {
            int status = statuses.get(NODES.indexOf(name));
            exchange.getResponseHeaders().add("Node", name);
            exchange.sendResponseHeaders(
                    switch (exchange.getRequestURI().getPath()) {
                        case "/health/clients" -> status;
                        case "/health/ready;exclude=leaderless" -> status == 404 ? 200 : status;
                        default -> 200;
                    },
                    -1);
            exchange.close();
        });
        stub.start();
        var address = HOST.getHostAddress() + ":" + stub.getAddress().getPort();
        var ports = List.of(new BalancerTargets.Port("grpc", "", publicPort, address));
        return new BalancerTargets(name, NODES, "mq", false, "http://" + address, "http://" + address, ports);
    }

    private void assertChosen(int port, List<Integer> next, String node) throws InterruptedException {
        statuses = next;
        assertThat(Polling.until(
                        Duration.ofSeconds(30),
                        Duration.ofMillis(100),
                        () -> IntStream.range(0, 10).allMatch(_ -> reaches(port, node))))
                .as("with %s, all connections go to %s", next, node)
                .isTrue();
    }

    private static boolean reaches(int port, String node) {
        try (var socket = new Socket(HOST, port)) {
            socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).contains(node);
        } catch (IOException _) {
            return false;
        }
    }
}
