// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Messages name configuration keys that there are.
class KeysInMessagesTest {
    private static final Pattern TEXT = Pattern.compile("\"((?:[^\"\\\\]|\\\\.)*)\"");
    /// Words with a hyphen that are said to have a value, as `max-users must be` and `write first-user-file = `.
    private static final Pattern KEY =
            Pattern.compile("(?<![\\w/.:-])([a-z]+(?:-[a-z]+)+)(?= (?:must|is|needs|has|names|says|=)\\b| = )");
    /// Modules whose settings come from a node's configuration.
    private static final List<String> MODULES = List.of(
            "core/storage",
            "core/consensus",
            "core/replication",
            "core/broker",
            "core/cluster",
            "core/controller",
            "core/dispatch",
            "core/shard",
            "node/runtime",
            "node/config",
            "node/entrance",
            "node/server",
            "node/offline");

    private static final Set<String> KEYS = Keys.all().stream().map(Key::name).collect(Collectors.toSet());

    @Test
    void every_key_that_a_text_of_the_code_names_is_in_the_table() throws Exception {
        var unknown = new TreeSet<String>();
        int known = 0;
        for (var file : sources()) {
            for (var line : Files.readAllLines(file)) {
                if (line.strip().startsWith("//")) continue;
                for (var name : named(line)) {
                    if (KEYS.contains(name)) known++;
                    else unknown.add(file.getFileName() + ": " + name);
                }
            }
        }
        assertThat(unknown).isEmpty();
        assertThat(known).isGreaterThan(20);
    }

    /// What the modules below refuse is told in the words of the configuration.
    @Test
    void the_rejection_of_a_value_names_a_key() {
        var unnamed = new ArrayList<String>();
        int rejected = 0;
        for (var key : Keys.all()) {
            for (var value : List.of("0", "-1", "1", "999999999", "0s")) {
                try {
                    ServerConfig.of(Configuration.load(null, Map.of(), Map.of(key.name(), value)), "c");
                } catch (ConfigException e) {
                    rejected++;
                    var why = String.valueOf(e.getMessage());
                    if (KEYS.stream().noneMatch(why::contains)) unnamed.add(key.name() + " = " + value + ": " + why);
                }
            }
        }
        assertThat(unnamed).isEmpty();
        assertThat(rejected).isGreaterThan(100);
    }

    private static List<String> named(String line) {
        return TEXT.matcher(line)
                .results()
                .flatMap(text -> KEY.matcher(text.group(1)).results())
                .map(found -> found.group(1))
                .toList();
    }

    private static List<Path> sources() throws IOException {
        var found = new ArrayList<Path>();
        for (var module : MODULES) {
            var root = Path.of("..", "..", module, "src", "main", "java");
            try (Stream<Path> files = Files.walk(root)) {
                files.filter(file -> file.toString().endsWith(".java")).forEach(found::add);
            }
        }
        return found;
    }
}
