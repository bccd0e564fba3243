// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.answer.AnswerJson;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.protocol.setting.GroupSettings;
import io.trijet.protocol.setting.Setting;
import io.trijet.protocol.setting.TopicSettings;
import io.trijet.tools.cli.AclCommand;
import io.trijet.tools.cli.GroupCommand;
import io.trijet.tools.cli.QuotaCommand;
import io.trijet.tools.cli.TopicCommand;
import io.trijet.tools.cli.UserCommand;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// The command that the console shows for an edit has the same effect as the edit.
///
/// A series of edits that ends in the initial state is made over HTTP. Then a shell splits the shown commands, they are
/// run, and the cluster must pass through the same states.
@Tag("long")
@Tag("patient")
final class ShownCommandsTest {
    private static final String TOPIC = "orders|eu";
    private static final String GROUP = "-billing";
    private static final String USER = "o'brien$HOME;<b>";
    private static final String SECRET = "a secret of the user";

    @TempDir
    private Path directory;

    private record Step(String action, String name, Map<String, String> values) {}

    private static Step step(String action, String name, String... keysAndValues) {
        var values = new TreeMap<String, String>();
        for (int i = 0; i < keysAndValues.length; i += 2) values.put(keysAndValues[i], keysAndValues[i + 1]);
        return new Step(action, name, values);
    }

    private static List<Step> steps() {
        var steps = new ArrayList<>(List.of(
                step("topic-create", TOPIC, "queues", "3", "retention", "2d"),
                step("topic-change", TOPIC, "retention", ""),
                step("group-create", GROUP, "max-retries", "5")));
        for (var settings : List.of(TopicSettings.ALL, GroupSettings.ALL))
            for (Setting<?, ?> setting : settings.all())
                for (var example : setting.hasOption() ? setting.type().input().examples() : List.<String>of())
                    steps.add(step(
                            settings.noun() + "-change",
                            settings.noun().equals("topic") ? TOPIC : GROUP,
                            setting.key(),
                            example));
        steps.addAll(List.of(
                step("user-create", USER, "secret", SECRET),
                step("policy-set", "role:dev", "resource", "Topic:dev-*", "actions", "Pub, Sub"),
                step(
                        "policy-set",
                        USER,
                        "resource",
                        "*",
                        "actions",
                        "All",
                        "decision",
                        "Deny",
                        "from",
                        "10.1.0.0/16,10.2.0.1"),
                step("user-roles", USER, "roles", "dev"),
                step("user-disable", USER),
                step("user-enable", USER),
                step("user-secret", USER, "secret", SECRET + " 2"),
                step("user-roles", USER, "roles", ""),
                step("policy-remove", "Role:dev", "resource", "Topic:dev-*"),
                step("quota-set", "user:*", "in", "5/s", "out-bytes", "10MB/s"),
                step("quota-set", "user:*", "in", "", "connections", "7"),
                step("quota-set", "group:" + GROUP, "out", "unlimited"),
                step("quota-remove", "user:*"),
                step("quota-remove", "group:" + GROUP),
                step("user-delete", USER),
                step("group-delete", GROUP, "with-offsets", "true"),
                step("topic-delete", TOPIC)));
        return steps;
    }

    @Test
    void the_shown_commands_lead_through_the_same_states_as_the_edits() throws Exception {
        try (var cluster = TestCluster.of(ClusterMode.RAFT, 1)
                        .brokerNames(2)
                        .patient()
                        .start();
                var http = HttpClient.newHttpClient()) {
            var node = "http://" + cluster.node("n0").httpAddress() + "/v1/console/";
            var steps = steps();
            var commands = new ArrayList<String>();
            var states = new ArrayList<String>(List.of(state(cluster)));
            for (var step : steps) {
                var body = new TreeMap<String, Object>(
                        Map.of("action", step.action, "name", step.name, "values", step.values));
                var preview = post(http, node + "edit-preview", body);
                body.put("expected", preview.path("expected").asString());
                assertThat(post(http, node + "edit", body).path("command")).isEqualTo(preview.path("command"));
                commands.add(preview.path("command").asString());
                states.add(state(cluster));
            }
            assertThat(states.getLast()).isEqualTo(states.getFirst());
            assertThat(states.stream().distinct()).hasSizeGreaterThan(steps.size() / 2);

            for (int i = 0; i < steps.size(); i++) {
                run(cluster, commands.get(i), steps.get(i).values.getOrDefault("secret", ""));
                assertThat(state(cluster)).as(commands.get(i)).isEqualTo(states.get(i + 1));
            }
        }
    }

    private static JsonNode post(HttpClient http, String url, Object body) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(url))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(AnswerJson.MAPPER.writeValueAsString(body)));
        var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as("%s: %s", body, response.body()).isEqualTo(200);
        return AnswerJson.MAPPER.readTree(response.body());
    }

    /// Has Bash split the text into commands and words, and runs them in this process.
    private void run(TestCluster cluster, String text, String secret) throws Exception {
        var file = Files.writeString(directory.resolve("secret.txt"), secret).toString();
        var split = Programs.run(List.of("bash", "-c", "trijet() { printf '%s\\t' \"$@\"; echo; }; " + text));
        assertThat(split).startsWith("0 ");
        for (var line : split.substring(2).lines().toList())
            trijet(
                    cluster,
                    List.of(line.replace("secret.txt", file).stripTrailing().split("\t", -1)));
    }

    private static String trijet(TestCluster cluster, List<String> words) {
        Object command = switch (words.getFirst()) {
            case "topic" -> new TopicCommand();
            case "group" -> new GroupCommand();
            case "user" -> new UserCommand();
            case "acl" -> new AclCommand();
            case "quota" -> new QuotaCommand();
            default -> throw new AssertionError("unexpected command " + words);
        };
        var arguments = new ArrayList<>(words.subList(1, words.size()));
        arguments.addAll(1, List.of("--namesrv", cluster.namesrv(), "-o", "json"));
        var said = Programs.runHere(command, arguments.toArray(String[]::new));
        assertThat(said).as("%s", words).startsWith("0\n");
        return said;
    }

    private static String state(TestCluster cluster) throws Exception {
        var state = new StringBuilder();
        for (var noun : List.of("topic", "user", "acl", "quota")) state.append(trijet(cluster, List.of(noun, "list")));
        return state + "\n" + cluster.get("n0", "/v1/console/edit-form?action=group-change&name=" + GROUP)
                + cluster.get("n0", "/v1/groups");
    }
}
