// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.ShortProcess;
import io.trijet.harness.machine.BackgroundCommand;
import io.trijet.integration.cluster.Programs;
import io.trijet.integration.tree.SourceTree;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/// Does for one pod of the chart what a kubelet does, with processes instead of containers: it fills the volumes, and
/// runs the commands and probes of the specification.
///
/// In commands, variables and configuration, mount paths are replaced by directories, 0.0.0.0 by a loopback address of
/// the pod's own, and the chart's ports by free ones.
final class PodProcess {
    static final int COUNT = 3;

    private static final Map<String, Integer> PORT_OFFSETS =
            Map.of("9876", 0, "8081", 1, "10911", 5, "10912", 6, "8071", 7, "8079", 8);

    private final RenderedChart chart;
    private final String name;
    private final String address;
    private final Path directory;
    private final Map<String, String> replacements = new HashMap<>();

    PodProcess(RenderedChart chart, int ordinal, Path parent, int firstPort) {
        this.chart = chart;
        name = "trijet-" + ordinal;
        address = address(ordinal);
        directory = parent.resolve(name);
        replacements.put("0.0.0.0", address);
        replacements.put("/usr/bin/start-node", SourceTree.root() + "/package/image/start-node");
        PORT_OFFSETS.forEach((port, offset) -> replacements.put(port, String.valueOf(firstPort + offset)));
        for (var mounts : chart.pod().findValues("volumeMounts"))
            for (var mount : mounts)
                replacements.put(text(mount, "mountPath"), volume(mount).toString());
    }

    private static String address(int ordinal) {
        return "127.0.0." + (11 + ordinal);
    }

    private static String text(JsonNode object, String field) {
        return object.path(field).asString("");
    }

    private Path volume(JsonNode named) {
        return directory.resolve(text(named, "name"));
    }

    private String translated(String text) {
        var any = replacements.keySet().stream().map(Pattern::quote).collect(Collectors.joining("|"));
        return Pattern.compile("(?<![\\w/])(" + any + ")\\b")
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(replacements.get(found.group())));
    }

    /// Fills the volumes and runs the init container. `secrets` have their texts by name and key.
    void initialize(Map<String, Map<String, String>> secrets) throws Exception {
        Files.createDirectories(directory.resolve("data"));
        for (var volume : chart.pod().path("volumes")) {
            var place = Files.createDirectories(volume(volume));
            fill(place, volume, secrets);
            for (var source : volume.at("/projected/sources")) fill(place, source, secrets);
        }
        writeImage();
        var init = chart.pod().at("/initContainers/0");
        run(line(init, words(init.path("command"))));
    }

    private void fill(Path place, JsonNode source, Map<String, Map<String, String>> secrets) throws IOException {
        if (source.has("configMap")) mount(place.resolve("trijet.conf"), translated(chart.configuration()));
        if (!source.has("secret")) return;
        var secret = source.path("secret");
        var texts = Objects.requireNonNull(secrets.get(text(secret, "name") + text(secret, "secretName")));
        for (var item : secret.path("items"))
            mount(place.resolve(text(item, "path")), Objects.requireNonNull(texts.get(text(item, "key"))));
        if (!secret.has("items"))
            for (var each : texts.entrySet()) mount(place.resolve(each.getKey()), each.getValue());
    }

    /// With the default mode of Kubernetes.
    private static void mount(Path file, String text) throws IOException {
        Files.setPosixFilePermissions(Files.writeString(file, text), PosixFilePermissions.fromString("rw-r--r--"));
    }

    /// The command `trijet`, for which `-c` stands in for /etc/trijet/trijet.conf, and the names of pods and
    /// Service.
    private void writeImage() throws IOException {
        var launcher = Files.createDirectories(directory.resolve("bin")).resolve("trijet");
        Files.writeString(launcher, """
                #!/usr/bin/env bash
                case $1 in format | server) exec '%s' "$@" ;; esac
                [ -n "${TRIJET_URL:-}" ] || set -- "$@" -c "$TRIJET_CONFIG"
                exec '%s' "$@"
                """.formatted(
                        String.join("' '", Programs.line("server")), String.join("' '", Programs.line("tools"))));
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
        var hosts = new StringBuilder(
                "127.0.0.1 localhost " + InetAddress.getLocalHost().getHostName() + "\n");
        for (int i = 0; i < COUNT; i++) hosts.append(address(i) + " trijet-" + i + ".trijet\n");
        hosts.append(address(0) + " trijet-clients.shop.svc\n");
        Files.writeString(directory.resolve("hosts"), hosts);
    }

    private static List<String> words(JsonNode command) {
        return command.valueStream().map(JsonNode::asString).toList();
    }

    private List<String> line(JsonNode container, List<String> command) {
        var line = new ArrayList<>(List.of(
                "env",
                "-i",
                // On loopback a node would trust every caller; in a pod it trusts none.
                "TRIJET_HTTP_TRUST_LOCAL=false",
                // Other tests share the processors.
                "TRIJET_HEARTBEAT=500ms",
                "TRIJET_ELECTION_TIMEOUT_MIN=5s",
                "TRIJET_ELECTION_TIMEOUT_MAX=8s",
                "PATH=" + directory.resolve("bin") + ":" + System.getenv("PATH"),
                "JAVA_TOOL_OPTIONS=-Djdk.net.hosts.file=" + directory.resolve("hosts"),
                translated("TRIJET_CONFIG=/etc/trijet/trijet.conf"),
                translated("TRIJET_DATA=/var/lib/trijet/data")));
        for (var variable : container.path("env")) line.add(text(variable, "name") + "=" + value(variable));
        command.forEach(word -> line.add(translated(word)));
        return line;
    }

    private String value(JsonNode variable) {
        if (variable.has("value")) return translated(text(variable, "value").replace("$(TRIJET_NODE)", name));
        return Map.of("metadata.name", name, "status.podIP", address)
                .getOrDefault(variable.at("/valueFrom/fieldRef/fieldPath").asString(), "");
    }

    private static String run(List<String> line) throws IOException, InterruptedException {
        var result = ShortProcess.run(line, Duration.ofMinutes(3));
        assertThat(result.succeeded()).as("%s%n%s", line, result.output()).isTrue();
        return result.output();
    }

    BackgroundCommand start() throws IOException {
        var own = words(chart.container().path("command"));
        var command = own.isEmpty() ? List.of("/usr/bin/start-node") : own;
        return BackgroundCommand.start(directory.resolve("log"), line(chart.container(), command));
    }

    String log() throws IOException {
        return Files.readString(directory.resolve("log"));
    }

    /// As `kubectl exec`; it must succeed.
    String exec(String commands) throws IOException, InterruptedException {
        return run(line(chart.container(), List.of("bash", "-c", commands)));
    }

    String runPreStop() throws IOException, InterruptedException {
        return run(line(chart.container(), words(chart.container().at("/lifecycle/preStop/exec/command"))));
    }

    /// The status code that this probe gets; 0 without an answer.
    int probe(String kind) throws InterruptedException {
        var get = chart.container().path(kind).path("httpGet");
        var port = chart.container()
                .path("ports")
                .valueStream()
                .filter(one -> one.path("name").equals(get.path("port")))
                .findFirst()
                .orElseThrow();
        var uri = URI.create("http://" + address + ":" + translated(text(port, "containerPort")) + text(get, "path"));
        try (var client = HttpClient.newHttpClient()) {
            var request = HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(30));
            return client.send(request.build(), BodyHandlers.discarding()).statusCode();
        } catch (IOException _) {
            return 0;
        }
    }
}
