// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.protocol.Limits;
import io.trijet.runtime.MemberLimits;
import io.trijet.session.call.Entries;
import io.trijet.session.call.RequestParser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Comparison of `docs/limits.md` with the defaults in the code.
class LimitsPageTest {
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `([a-z-]+)` \\| ([^ |]+) \\|");

    private static final Pattern LIMIT = Pattern.compile("\\b(max-[a-z-]*[a-z])\\b");

    @Test
    void every_default_on_the_limits_page_matches_the_code() throws Exception {
        var known = known();
        var rows = ROW.matcher(Files.readString(Path.of("..", "..", "docs", "limits.md")));
        int count = 0;
        for (; rows.find(); count++)
            assertThat(known).as("limit " + rows.group(1)).containsEntry(rows.group(1), rows.group(2));
        assertThat(count).isGreaterThan(30);
    }

    /// Whoever reads a refusal can do what it says.
    @Test
    void every_limit_that_a_rejection_names_can_be_set() throws Exception {
        var keys = Keys.all().stream().map(Key::name).toList();
        var named = new TreeSet<String>();
        for (var module : List.of("cluster", "shard", "dispatch", "controller", "broker"))
            try (var sources = Files.walk(Path.of("..", "..", "core", module, "src", "main"))) {
                for (var source : sources.filter(Files::isRegularFile).toList())
                    Files.readString(source)
                            .lines()
                            .filter(line -> !line.strip().startsWith("check("))
                            .flatMap(line -> LIMIT.matcher(line).results())
                            .forEach(found -> named.add(found.group(1)));
            }
        assertThat(named).hasSizeGreaterThan(10).isSubsetOf(keys);
    }

    /// Each key is set to a number of its own, so that two that are mixed up show.
    @Test
    void every_limit_key_reaches_the_node_settings() throws Exception {
        var set = new HashMap<String, String>();
        for (var key : LimitKeys.all()) set.put(key.name(), Integer.toString(1000 + set.size()));
        set.put("max-queues-per-topic", "999");
        set.put("max-pull-messages", "998");

        var settings = ServerConfig.of(Configuration.of("", Map.of(), Map.of(), set), "c1")
                .node()
                .settings();

        var given = componentsOf(settings.replication().limits());
        for (var limit : Limit.values())
            given.put(limit.key(), Long.toString(settings.limits().get(limit)));
        assertThat(given).containsAllEntriesOf(set);
    }

    private static Map<String, String> known() throws ReflectiveOperationException {
        var known = new HashMap<String, String>();
        // The first two have a limit of the same name; the page has that of the member network.
        known.putAll(componentsOf(Limits.DEFAULT, MemberLimits.DEFAULT));
        for (var limit : Limit.values()) known.put(limit.key(), Long.toString(limit.standard()));
        for (var key : Keys.all()) known.put(key.name(), key.defaultText());
        known.put("nodes", Integer.toString(NodeConfig.MAX_MEMBERS));
        known.put("voters", Integer.toString(NodeConfig.MAX_INITIAL_MEMBERS));
        known.put("broker-names", Integer.toString(NodeConfig.MAX_SHARDS));
        known.put("call-entries", Integer.toString(Entries.MAX_COUNT));
        known.put("call-fields", Integer.toString(RequestParser.MAX_FIELDS));
        return known;
    }

    /// By name; of two with the same the last one counts.
    private static Map<String, String> componentsOf(Record... records) throws ReflectiveOperationException {
        var found = new HashMap<String, String>();
        for (var each : records)
            for (var component : each.getClass().getRecordComponents())
                found.put(
                        kebab(component.getName()),
                        String.valueOf(component.getAccessor().invoke(each)));
        return found;
    }

    private static String kebab(String name) {
        return name.replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
    }
}
