// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.cluster.config.Limit;
import io.trijet.replication.FeatureLevel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class LiveKeysTest {
    /// One of them is a value of any key, and not its default.
    private static final List<String> VALUES = List.of("9", "59m", "7MiB", "false", "debug");

    private static Configuration file(Map<String, String> file) throws ConfigException {
        return Configuration.of("trijet.conf", file, Map.of(), Map.of());
    }

    /// All that may change of the settings that a node has after this change for the cluster.
    private static List<Object> followed(Configuration started, Map<String, String> change) throws ConfigException {
        var live = ServerConfig.of(started, "c").node().live();
        var now = live.reader().settings(live.now(), change, Map.of());
        var limits = Arrays.stream(Limit.values()).map(now.limits()::get).toList();
        return List.of(limits, now.retention(), now.creation(), now.transactions(), now.delays(), now.site());
    }

    private static Map<String, String> other(Key<?> key) {
        for (var value : VALUES) {
            try {
                var changed = LiveKeys.values(Map.of(key.name(), value));
                if (!changed.containsValue(key.defaultText())) return changed;
            } catch (ConfigException _) {
                // The next one may be of its kind.
            }
        }
        throw new AssertionError("none of " + VALUES + " is a value of " + key);
    }

    @Test
    void every_live_key_except_the_log_level_changes_the_brokers_settings() throws Exception {
        var started = file(Map.of());
        var before = followed(started, Map.of());
        var without = new ArrayList<String>();
        for (var key : Keys.all())
            if (key.isLive() && followed(started, other(key)).equals(before)) without.add(key.name());
        assertThat(without).containsExactly(Keys.LOG_LEVEL.name());
    }

    @Test
    void a_node_value_overrides_the_cluster_value_which_overrides_the_file() throws Exception {
        var file = file(Map.of("max-topics", "5", "log-level", "warn"));
        var now = file.with(Map.of("max-topics", "6", "max-clients", "7", "later", "?"), Map.of("max-clients", "8"));
        assertThat(now.print())
                .containsPattern("max-topics = 6 +# cluster")
                .containsPattern("max-clients = 8 +# node")
                .containsPattern("log-level = warn +# file trijet.conf log-level")
                .doesNotContain("later");
    }

    @Test
    void names_and_values_of_rocketmq_are_understood() throws Exception {
        assertThat(LiveKeys.values(Map.of("fileReservedTime", "48", "Max-Topics", "9")))
                .isEqualTo(Map.of("retention", "48h", "max-topics", "9"));
        assertThat(LiveKeys.key("fileReservedTime")).isEqualTo("retention");
    }

    @Test
    void an_invalid_live_value_is_rejected_with_the_same_message_as_in_the_file() {
        assertThatThrownBy(() -> file(Map.of("retention", "long"))).hasMessageContaining("(retention): expected");
        assertThatThrownBy(() -> LiveKeys.values(Map.of("retention", "long", "max-topics", "many", "retentoin", "1h")))
                .hasMessageContaining("(retention): expected")
                .hasMessageContaining("(max-topics): expected a number")
                .hasMessageContaining("unknown key 'retentoin', did you mean 'retention'?");
    }

    @Test
    void a_live_change_of_a_startup_only_key_is_rejected_with_advice_to_restart() {
        assertThatThrownBy(() -> LiveKeys.values(Map.of("data", "/elsewhere")))
                .hasMessageContaining("data is read only at startup");
        assertThatThrownBy(() -> LiveKeys.key("max-parked")).hasMessageContaining("restart the node");
        assertThatThrownBy(() -> LiveKeys.key("max-parkd")).hasMessageContaining("did you mean 'max-parked'?");
    }

    /// A node ignores all dynamic settings if one has a key that its version lacks.
    @Test
    void a_dynamic_key_needs_the_level_of_the_first_version_that_knows_it() {
        var byLevel = Keys.all().stream()
                .filter(Key::isLive)
                .collect(Collectors.groupingBy(
                        key -> LiveKeys.level(key.name()), Collectors.mapping(Key::name, Collectors.toList())));

        assertThat(byLevel.keySet()).allMatch(level -> level >= 3 && level <= FeatureLevel.NEWEST);
        assertThat(byLevel.get(3))
                .as("released keys; a new one needs a level above 5")
                .hasSize(34);
        assertThat(byLevel.get(4)).containsExactlyInAnyOrder("leader-zones", "may-lead", "yield-when-slow");
        assertThat(byLevel.get(5))
                .containsExactlyInAnyOrder(
                        "max-delayed-bytes", "validate-offsets-for", "max-pull-messages", "max-pull-bytes");
    }

    @Test
    void the_default_of_each_limits_key_is_the_one_in_the_table() throws Exception {
        var limits = LimitKeys.broker(file(Map.of()));

        for (var limit : Limit.values())
            assertThat(limits.get(limit)).as(limit.key()).isEqualTo(limit.standard());
    }

    @Test
    void each_time_in_the_table_of_limits_is_read_with_its_unit() throws Exception {
        for (var limit : Limit.values()) {
            if (limit.unit() != Limit.Unit.NANOS || limit.meaning().isEmpty()) continue;
            var limits = LimitKeys.broker(file(Map.of(limit.key(), "2s")));
            assertThat(limits.get(limit)).as(limit.key()).isEqualTo(2_000_000_000L);
        }
    }

    @Test
    void a_key_is_found_by_its_alias_unless_it_needs_a_restart() throws Exception {
        var reader = new ChangedConfiguration(file(Map.of()));

        assertThat(reader.key("fileReservedTime")).isEqualTo("retention");
        assertThatThrownBy(() -> reader.key("data")).hasMessageContaining("restart the node");
        assertThatThrownBy(() -> reader.key("retenton")).hasMessageContaining("did you mean 'retention'");
    }
}
