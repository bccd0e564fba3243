// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.operations;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.machine.BackgroundCommand;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.tree.SourceTree;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// A Prometheus that watches a cluster closely. It has the alert rules of the package, which wait for less here.
final class Prometheus implements AutoCloseable {
    /// Why a test is skipped.
    static final String MISSING = "alerts need Prometheus (apt-get install prometheus)";

    private static final Path RULES = Path.of("package", "monitoring", "alerts.yml");
    private static final Pattern NAME = Pattern.compile("- alert: (\\w+)");

    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final BackgroundCommand process;
    private final HttpClient http = HttpClient.newHttpClient();
    private final URI api;

    private Prometheus(BackgroundCommand process, int port) {
        this.process = process;
        this.api = URI.create("http://127.0.0.1:" + port + "/api/v1/");
    }

    static boolean isInstalled() {
        return Files.isExecutable(Path.of("/usr/bin/prometheus"));
    }

    /// The names of the package's alerts.
    static Set<String> alerts() throws IOException {
        return NAME.matcher(shipped()).results().map(match -> match.group(1)).collect(Collectors.toSet());
    }

    private static String shipped() throws IOException {
        return Files.readString(SourceTree.root().resolve(RULES));
    }

    /// `directory` is made for it.
    static Prometheus start(ClusterPlan plan, Path directory, int... otherPorts) throws Exception {
        Files.createDirectory(directory);
        var rules = directory.resolve("alerts.yml");
        // No alert waits, nor does a message have to wait for ten minutes.
        Files.writeString(
                rules,
                shipped()
                        .replaceAll("for: \\w+", "for: 0s")
                        .replaceAll("> 600000?\\b", "> 1000")
                        .replace("timestamp_seconds > 120", "timestamp_seconds > 20"));
        var targets = IntStream.concat(plan.nodes().stream().mapToInt(NodePlan::http), IntStream.of(otherPorts))
                .mapToObj(port -> "\"127.0.0.1:" + port + "\"")
                .collect(Collectors.joining(", "));
        var configuration = directory.resolve("prometheus.yml");
        Files.writeString(configuration, """
                global: {scrape_interval: 2s, scrape_timeout: 2s, evaluation_interval: 1s}
                rule_files: [%s]
                scrape_configs:
                  - job_name: trijet
                    static_configs: [{targets: [%s]}]
                """.formatted(rules, targets));
        int port = TestCluster.freeBlock();
        var line = List.of(
                "prometheus",
                "--config.file=" + configuration,
                "--storage.tsdb.path=" + directory.resolve("series"),
                "--web.listen-address=127.0.0.1:" + port,
                "--log.level=warn");
        return new Prometheus(BackgroundCommand.start(directory.resolve("prometheus.log"), line), port);
    }

    /// The names of the alerts that fire now. An `IOException` while it starts.
    Set<String> firing() throws IOException, InterruptedException {
        var names = new TreeSet<String>();
        for (var alert : ask("alerts").path("alerts"))
            if (alert.path("state").asString("").equals("firing"))
                names.add(alert.path("labels").path("alertname").asString(""));
        return names;
    }

    /// How many series an expression has now. An `IOException` while it starts.
    int count(String expression) throws IOException, InterruptedException {
        return ask("query?query=" + URLEncoder.encode(expression, UTF_8))
                .path("result")
                .size();
    }

    private JsonNode ask(String what) throws IOException, InterruptedException {
        var request =
                HttpRequest.newBuilder(api.resolve(what)).timeout(PATIENCE).build();
        var answer = http.send(request, HttpResponse.BodyHandlers.ofString());
        return JsonMapper.shared().readTree(answer.body()).path("data");
    }

    @Override
    public void close() {
        try {
            process.end();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        http.close();
    }
}
