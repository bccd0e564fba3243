// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Pause of a stand-in that answers as a lab does: a line, then white space until nobody reads it.
@Timeout(60)
final class LabPauseTest {
    private final List<String> reported = new ArrayList<>();
    private final CountDownLatch asked = new CountDownLatch(1);
    private final CountDownLatch released = new CountDownLatch(1);
    private HttpServer server;

    @Command
    private static final class Any {
        @Mixin
        private LabPause lab = new LabPause();
    }

    @BeforeEach
    void start() throws Exception {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/v1/stand-still", this::standStill);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void standStill(HttpExchange exchange) throws IOException {
        asked.countDown();
        exchange.sendResponseHeaders(200, 0);
        var answer = exchange.getResponseBody();
        answer.write(
                "{\"type\":\"step\",\"text\":\"your nodes n0, n1 are stopped\"}\n".getBytes(StandardCharsets.UTF_8));
        try {
            while (true) {
                answer.write(' ');
                answer.flush();
            }
        } catch (IOException e) {
            released.countDown();
        }
    }

    private LabPause lab(String... arguments) {
        var any = new Any();
        new CommandLine(any).parseArgs(arguments);
        return any.lab;
    }

    private String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @Test
    void the_labs_nodes_are_stopped_while_the_command_runs_and_this_is_reported_once() throws Exception {
        try (var _ = lab("--url", url()).hold(reported::add)) {
            assertThat(reported).containsExactly("your nodes n0, n1 are stopped (--beside-lab keeps them running)");
            assertThat(released.getCount()).isEqualTo(1);
        }
        assertThat(released.await(30, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void the_beside_lab_option_leaves_the_lab_running() throws Exception {
        lab("--url", url(), "--beside-lab").hold(reported::add).close();
        assertThat(reported).isEmpty();
        assertThat(asked.getCount()).isEqualTo(1);
    }

    @Test
    void a_lab_that_rejects_the_pause_is_reported_and_a_missing_lab_is_not() throws Exception {
        lab("--url", url() + "/elsewhere").hold(reported::add).close();
        assertThat(reported).singleElement().asString().contains("keeps running alongside this command");
        server.stop(0);
        lab("--url", url()).hold(reported::add).close();
        assertThat(reported).hasSize(1);
    }
}
