// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.config.Configuration;
import io.trijet.config.ServerConfig;
import io.trijet.runtime.Exit;
import io.trijet.runtime.FileDisk;
import io.trijet.runtime.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `trijet format -c FILE` and `trijet server -c FILE`, the same on each machine, make a cluster.
class FormingTest {
    private static final int COUNT = 3;

    @TempDir
    Path directory;

    private final HttpClient client = HttpClient.newHttpClient();
    private final ExecutorService starts = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Path> files = new ArrayList<>();
    private final List<Integer> httpPorts = new ArrayList<>();
    private final List<Integer> brokerPorts = new ArrayList<>();
    private final List<String> members = new ArrayList<>();
    private final Map<Integer, Running> running = new LinkedHashMap<>();

    private record Running(Node node, FileDisk disk) {}

    @BeforeEach
    void configure() throws Exception {
        for (int i = 0; i < COUNT; i++) members.add("n" + i + "@127.0.0.1:" + FreePort.next());
        for (int i = 0; i < COUNT; i++) writeConfiguration(i);
    }

    private void writeConfiguration(int i) throws IOException {
        httpPorts.add(FreePort.next());
        brokerPorts.add(FreePort.next());
        files.add(Files.writeString(directory.resolve("n" + i + ".conf"), """
                    node = n%d
                    mode = raft
                    members = %s
                    data = %s
                    broker-listen = 127.0.0.1:%d
                    group-ports = none
                    vip-channel = off
                    namesrv-listen = none
                    http-listen = 127.0.0.1:%d
                    segment-size = 16MiB
                    """.formatted(
                        i, String.join(",", members), data(i), brokerPorts.get(i), httpPorts.get(i))));
    }

    @AfterEach
    void stop() throws IOException {
        for (int i : List.copyOf(running.keySet())) stop(i);
        starts.close();
        client.close();
    }

    private Path data(int node) {
        return directory.resolve("data-" + node);
    }

    private void format(int node) {
        assertThat(Main.run("format", "-c", files.get(node).toString())).isZero();
    }

    private CompletableFuture<Running> start(int number) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        var values = Configuration.load(files.get(number), Map.of(), Map.of());
                        var data = DataDirectoryCheck.of(values);
                        var config = ServerConfig.of(values, data.identity().clusterId());
                        var node = Node.open(config, data.disk(), failure -> {
                            throw new AssertionError("node " + number, failure);
                        });
                        node.serve();
                        return new Running(node, data.disk());
                    } catch (Exception e) {
                        throw new IllegalStateException(e);
                    }
                },
                starts);
    }

    private void startAll(int... numbers) {
        var begun = new LinkedHashMap<Integer, CompletableFuture<Running>>();
        for (int number : numbers) begun.put(number, start(number));
        begun.forEach((number, node) -> running.put(number, node.join()));
    }

    private void stop(int number) throws IOException {
        var stopped = running.remove(number);
        if (stopped == null) return;
        stopped.node().close();
        stopped.disk().close();
    }

    private String ready(int node) {
        try {
            var uri = URI.create("http://127.0.0.1:" + httpPorts.get(node) + "/health/ready");
            return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString())
                    .body();
        } catch (IOException e) {
            return e.toString();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void awaitReady(int node) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(ready(node)).contains("\"ready\":true"));
    }

    @Test
    void separately_formatted_nodes_form_a_cluster_and_readmit_a_node_with_a_new_disk() throws Exception {
        for (int i = 0; i < COUNT; i++) format(i);
        var first = start(0);
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(ready(0))
                        .contains("\"ready\":false", "the cluster is not formed yet: [n1, n2] cannot be reached"));
        assertThat(first).isNotDone();

        startAll(1, 2);
        running.put(0, first.join());
        for (int i = 0; i < COUNT; i++) awaitReady(i);

        stop(1);
        Files.move(data(1), directory.resolve("lost"));
        format(1);
        startAll(1);
        awaitReady(1);
    }

    private void form() {
        for (int i = 0; i < COUNT; i++) format(i);
        startAll(0, 1, 2);
        for (int i = 0; i < COUNT; i++) awaitReady(i);
    }

    @Test
    @Tag("long")
    void a_node_that_is_not_among_the_members_asks_to_join_and_becomes_ready() throws Exception {
        form();
        writeConfiguration(COUNT);
        Files.writeString(
                files.getLast(),
                "join = auto\nmember-address = 127.0.0.1:" + FreePort.next(),
                StandardOpenOption.APPEND);
        format(COUNT);

        startAll(COUNT);

        awaitReady(COUNT);
    }

    @Test
    @Tag("long")
    void a_node_refuses_clients_until_it_has_a_quorum_again() throws Exception {
        form();
        stop(1);
        stop(2);
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> !acceptsClients(0));

        startAll(1);

        Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> acceptsClients(0));
    }

    private boolean acceptsClients(int node) throws IOException {
        try (var _ = new Socket(InetAddress.getLoopbackAddress(), brokerPorts.get(node))) {
            return true;
        } catch (SocketException _) {
            return false;
        }
    }

    @Test
    void one_directory_for_the_nodes_of_several_machines_is_rejected_before_anything_is_written() throws Exception {
        var same = directory.resolve("same");
        var arguments = new ArrayList<>(List.of("format", "-D", "data=" + same));
        for (var file : files) arguments.addAll(List.of("-c", file.toString()));
        assertThat(Main.run(arguments.toArray(String[]::new))).isEqualTo(Exit.CONFIGURATION);
        assertThat(same.resolve("VERSION")).doesNotExist();
    }

    /// A node that never ran may be formatted again, as the node says whose cluster has another id.
    @Test
    void a_directory_that_was_never_used_can_be_formatted_for_another_cluster() {
        format(0);
        assertThat(Main.run(
                        "format",
                        "--cluster-id",
                        "other",
                        "-c",
                        files.getFirst().toString()))
                .isZero();
    }
}
