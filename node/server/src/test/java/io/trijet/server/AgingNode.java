// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.LiveSettings;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.config.Configuration;
import io.trijet.config.ServerConfig;
import io.trijet.environment.Address;
import io.trijet.runtime.FileDisk;
import io.trijet.runtime.FreePort;
import io.trijet.storage.index.IndexConfig;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;

/// A real node in the test's process that ages quickly: its log and index files are tiny, and it takes a checkpoint and
/// checks retention every second. No configuration key sets these intervals, or the size of index files.
final class AgingNode implements AutoCloseable {
    private static final Duration EVERY_TICK = Duration.ofMillis(500);
    private static final IndexConfig TINY_FILES = new IndexConfig(16, 1 << 20);

    private final ServerConfig config;
    private final FileDisk disk;
    private final Node node;
    private final HttpClient http = HttpClient.newHttpClient();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

    /// Starts the node of a file that `configure` has written and `trijet format` has formatted.
    AgingNode(Path file) throws Exception {
        var values = Configuration.load(file, Map.of(), Map.of());
        var data = DataDirectoryCheck.of(values);
        config = accelerated(ServerConfig.of(values, data.identity().clusterId()));
        disk = data.disk();
        node = Node.open(config, disk, failures::add);
        node.serve();
    }

    /// Writes a node's configuration file. Its timeouts are long enough for a busy machine.
    static Path configure(Path directory, String name, String members) throws IOException {
        return Files.writeString(directory.resolve(name + ".conf"), """
                node = %s
                mode = raft
                members = %s
                groups = broker-a
                data = %s
                broker-listen = 127.0.0.1:%d
                http-listen = 127.0.0.1:%d
                namesrv-listen = none
                grpc-listen = none
                vip-channel = off
                segment-size = 1MiB
                retention-size = 4MiB
                heartbeat = 500ms
                election-timeout-min = 5s
                election-timeout-max = 8s
                yield-when-slow = false
                """.formatted(
                        name, members, directory.resolve(name), FreePort.next(), FreePort.next()));
    }

    private static ServerConfig accelerated(ServerConfig usual) {
        return new ServerConfig(
                accelerated(usual.node()),
                usual.memberAddresses(),
                usual.listening(),
                usual.remoting(),
                usual.data(),
                usual.loops(),
                usual.tls(),
                usual.registration(),
                usual.login(),
                usual.archive(),
                usual.changes(),
                usual.configuration());
    }

    private static NodeConfig accelerated(NodeConfig usual) {
        var limits =
                usual.limits().with(Limit.CHECKPOINT_INTERVAL, EVERY_TICK).with(Limit.RETENTION_INTERVAL, EVERY_TICK);
        var live = new LiveSettings(
                usual.settings().with(limits).with(TINY_FILES), usual.live().reader());
        return new NodeConfig(
                usual.cluster(),
                usual.clusterId(),
                usual.self(),
                usual.nodes(),
                usual.names(),
                usual.mode(),
                live,
                usual.addresses());
    }

    String name() {
        return config.node().self().name();
    }

    Address brokerAddress() {
        return config.listening().broker();
    }

    boolean isReady() throws IOException, InterruptedException {
        return get("/health/ready").statusCode() == 200;
    }

    /// Scrapes the node, and returns the sum of each metric's series. Fails if the node has failed.
    Map<String, Double> scrape() throws IOException, InterruptedException {
        if (!failures.isEmpty()) throw new IOException(name() + " has failed", failures.peek());
        var response = get("/metrics");
        if (response.statusCode() != 200) throw new IOException(name() + ": " + response.body());
        return response.body()
                .lines()
                .filter(line -> !line.startsWith("#"))
                .collect(Collectors.toMap(
                        line -> line.replace('{', ' ').split(" ", 2)[0],
                        line -> Double.valueOf(line.substring(line.lastIndexOf(' ') + 1)),
                        Double::sum));
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        var uri = URI.create("http://" + config.listening().http() + path);
        return http.send(
                HttpRequest.newBuilder(uri).timeout(Duration.ofMinutes(1)).build(), BodyHandlers.ofString());
    }

    @Override
    public void close() throws IOException {
        http.close();
        node.close();
        disk.close();
    }
}
