// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.trijet.broker.backup.FailoverSource;
import io.trijet.offline.nodes.NodeHttp;
import io.trijet.runtime.SystemClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A cluster read over HTTP while its nodes come and go. Each "node" answers as `BackupRoutes` does, with records that
/// are its name.
class HttpSourceTest {
    private final List<HttpServer> nodes = new ArrayList<>();
    private final List<String> waits = Collections.synchronizedList(new ArrayList<>());

    private final List<NodeHttp> clients = new ArrayList<>();

    private HttpServer node(String name, String clusterId, long safeEnd) throws IOException {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        answer(
                server,
                "/v1/backup",
                "{\"cluster\":\"shop\",\"clusterId\":\"" + clusterId
                        + "\",\"segmentBytes\":4096,\"groups\":[\"broker-a\"]}");
        answer(
                server,
                "/v1/backup/extent",
                "{\"start\":0,\"startTerm\":0,\"startChain\":7,\"safeEnd\":" + safeEnd + ",\"termBefore\":3}");
        answer(server, "/v1/backup/records", name);
        server.start();
        nodes.add(server);
        return server;
    }

    private static void answer(HttpServer server, String path, String text) {
        server.createContext(path, exchange -> {
            exchange.sendResponseHeaders(200, text.length());
            try (var body = exchange.getResponseBody()) {
                body.write(text.getBytes(UTF_8));
            }
        });
    }

    private FailoverSource source(Duration patience, HttpServer... servers) {
        var access = new NodeHttp.Access(List.of(), Map.of());
        for (var server : servers)
            clients.add(
                    new NodeHttp("http://127.0.0.1:" + server.getAddress().getPort(), Duration.ofSeconds(20), access));
        return new FailoverSource(
                clients.stream().map(HttpNode::new).toList(),
                new FailoverSource.WaitPolicy(patience, new SystemClock(), BackupCommand::pause, waits::add),
                true);
    }

    private static String records(FailoverSource source) throws IOException {
        return UTF_8.decode(source.records("broker-a", 0).orElseThrow().asByteBuffer())
                .toString();
    }

    @AfterEach
    void stop() {
        clients.forEach(NodeHttp::close);
        nodes.forEach(node -> node.stop(0));
    }

    @Test
    void another_node_goes_on_when_the_one_that_is_read_dies() throws Exception {
        var first = node("n0", "c1", 900);
        var source = source(Duration.ofMinutes(1), first, node("other", "c2", 900), node("n1", "c1", 900));
        assertThat(source.cluster().shards()).containsExactly("broker-a");
        assertThat(records(source)).isEqualTo("n0");
        first.stop(0);
        assertThat(records(source)).isEqualTo("n1");
    }

    @Test
    void a_node_whose_log_ends_before_the_backup_is_skipped() throws Exception {
        var source = source(Duration.ofMinutes(1), node("n0", "c1", 500), node("n1", "c1", 900));
        assertThat(source.extent("broker-a", 800).safeEnd()).isEqualTo(900);
    }

    @Test
    void the_reason_for_waiting_is_reported_once() throws Exception {
        var away = node("n0", "c1", 900);
        var url = "http://127.0.0.1:" + away.getAddress().getPort();
        away.stop(0);
        var source = source(Duration.ofSeconds(1), away);
        assertThatThrownBy(source::cluster).hasMessage("cannot connect to " + url);
        assertThat(waits).singleElement().asString().contains("up to 1 s", "cannot connect to " + url);
    }

    @Test
    void the_error_names_the_nodes_and_the_remedy_if_all_are_behind_the_backup() throws Exception {
        var source = source(Duration.ZERO, node("n0", "c1", 500), node("n1", "c1", 600));
        assertThatThrownBy(() -> source.extent("broker-a", 800))
                .hasMessageContaining("up to position 500")
                .hasMessageContaining("up to position 600")
                .hasMessageContaining("start the nodes that are down")
                .hasMessageContaining("back up to an empty directory");
    }

    @Test
    void a_node_that_reaches_no_leader_confirms_no_log_end() throws Exception {
        var alone = node("n0", "c1", 500);
        alone.createContext("/v1/backup/end", exchange -> {
            exchange.sendResponseHeaders(503, -1);
            exchange.close();
        });
        assertThatThrownBy(() -> source(Duration.ZERO, alone).confirmedEnd("broker-a"))
                .hasMessageContaining("cannot reach a leader of broker-a")
                .hasMessageContaining("--without-leader");

        var led = node("n1", "c1", 700);
        answer(led, "/v1/backup/end", "{\"safeEnd\":900}");
        assertThat(source(Duration.ZERO, led).confirmedEnd("broker-a")).hasValue(900);
    }

    @Test
    void a_node_that_has_no_checkpoint_yet_is_passed_over() throws Exception {
        var young = node("n0", "c1", 900);
        answer(young, "/v1/backup/checkpoint", "");
        var old = node("n1", "c1", 900);
        answer(old, "/v1/backup/checkpoint", "\0\0\0\0\0\0\0\7state");

        assertThat(source(Duration.ZERO, young, old).state("broker-a").position())
                .isEqualTo(7);
    }
}
