// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.trijet.dispatch.quota.QuotaViolations;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.Metric;
import io.trijet.environment.Metric.Kind;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.DropReason;
import io.trijet.protocol.name.QuotaKind;
import io.trijet.protocol.name.SettingScope;
import io.trijet.replication.Leadership;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.Delivery;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateChange.GroupDelivery;
import io.trijet.shard.state.StateChange.GroupOffset;
import io.trijet.shard.state.StateChange.OffsetsCommitted;
import io.trijet.shard.state.StateChange.Popped;
import io.trijet.storage.index.QueueKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/// Comparison of `docs/monitoring.md`, the alert rules and the dashboard with the metrics of a node.
class MonitoringTest {
    private static final Pattern NAME = Pattern.compile("\\b(trijet|rocketmq|jvm|process)_[a-z0-9_]+\\b");

    /// Every metric of a node, as a scraper sees it, with its meaning.
    private static SortedMap<String, String> known() {
        var offset = new GroupOffset("readers", new QueueKey("orders", 0), 1);
        var popped = new GroupDelivery("readers", offset.queue(), new Delivery(0, 1, 1, 0, 1, ""));
        var reset = new StateChange.OffsetsReset(List.of(new GroupOffset("idle", offset.queue(), 1)));
        var state = new BrokerState()
                .after(new OffsetsCommitted(List.of(offset)))
                .after(new Popped(List.of(), List.of(popped)))
                .after(new StateChange.Dropped(
                        Optional.of(reset), List.of(Drop.of("idle", "orders", DropReason.RESET, 1)), List.of()));
        var view = ViewMetricsTest.view(new Leadership.Leading(1), state);
        var registry = new PrometheusRegistry();
        var meters = new Meters(registry);
        for (var metric : Meters.known()) report(meters, metric);
        var violation =
                new QuotaViolations.Total(new SettingScope(SettingScope.Kind.USER, "ann"), QuotaKind.MESSAGES_IN, 2, 1);
        QuotaMetrics.register(registry, () -> List.of(violation));
        MemoryMetrics.register(registry, MemoryBudget.standard());
        var text = ScrapedText.of(registry, Optional.of(view));
        var found = new TreeMap<String, String>();
        text.lines().filter(line -> line.startsWith("# HELP ")).forEach(line -> {
            var parts = line.split(" ", 4);
            found.put(parts[2], parts[3]);
        });
        return found;
    }

    private static void report(Meters meters, Metric metric) {
        if (metric.kind() == Kind.GAUGE) meters.set(metric, 1);
        if (metric.kind() == Kind.HISTOGRAM) meters.observe(metric, 1);
    }

    @Test
    void the_page_has_every_metric_with_its_meaning() throws IOException {
        var rows = known().entrySet().stream()
                .filter(metric -> metric.getKey().matches("(trijet|rocketmq)_.*"))
                .map(metric -> "| `" + metric.getKey() + "` | " + metric.getValue() + " |")
                .toList();
        assertThat(Files.readString(Path.of("..", "..", "docs", "monitoring.md"))
                        .lines())
                .as("in docs/monitoring.md: the table has to be\n%s", String.join("\n", rows))
                .filteredOn(line -> line.matches("\\| `(trijet|rocketmq)_.*"))
                .containsExactlyElementsOf(rows);
    }

    @ParameterizedTest
    @ValueSource(strings = {"alerts.yml", "grafana.json"})
    void every_metric_in_the_alerts_and_the_dashboard_exists(String file) throws IOException {
        var text = Files.readString(Path.of("..", "..", "package", "monitoring", file));
        var used = new TreeSet<String>();
        var names = NAME.matcher(text);
        while (names.find()) used.add(names.group().replaceFirst("_bucket$", ""));
        // No node has these: MirrorMetricsTest looks for them.
        used.removeIf(name -> name.startsWith("trijet_mirror_"));
        assertThat(used).isNotEmpty().isSubsetOf(known().keySet());
    }

    @Test
    void the_page_says_what_to_do_for_each_alert() throws IOException {
        var page = Files.readString(Path.of("..", "..", "docs", "monitoring.md"));
        var rules = Files.readString(Path.of("..", "..", "package", "monitoring", "alerts.yml"));
        assertThat(rules.lines().filter(line -> line.contains("- alert: ")))
                .isNotEmpty()
                .allSatisfy(line -> assertThat(page).contains("| `" + line.substring(line.indexOf(": ") + 2) + "` |"));
    }

    @Test
    void the_dashboard_is_json_with_a_query_in_each_panel() throws IOException {
        var page = JsonMapper.shared()
                .readTree(Files.readString(Path.of("..", "..", "package", "monitoring", "grafana.json")));
        var panels = page.path("panels")
                .valueStream()
                .filter(panel -> !panel.path("type").asString("").equals("row"));
        assertThat(panels)
                .isNotEmpty()
                .allSatisfy(panel -> assertThat(
                                panel.path("targets").path(0).path("expr").asString(""))
                        .isNotEmpty());
    }
}
