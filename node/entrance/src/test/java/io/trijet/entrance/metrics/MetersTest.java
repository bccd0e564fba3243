// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.trijet.environment.Metric;
import io.trijet.environment.Metric.Kind;
import io.trijet.runtime.metrics.ServerMetric;
import io.trijet.storage.StorageMetric;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class MetersTest {
    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final Meters meters = new Meters(registry);

    private String scraped() {
        return ScrapedText.of(registry, Optional.empty());
    }

    @Test
    void metric_names_are_built_from_component_constant_and_unit() {
        meters.add(ServerMetric.CLIENT_FRAMES, 2);
        meters.add(ServerMetric.CLIENT_FRAMES, 3);
        meters.add(ServerMetric.MEMBER_BYTES_SENT, 10);
        meters.set(ServerMetric.CLIENT_CONNECTIONS, 4);
        meters.set(ServerMetric.CLIENT_CONNECTIONS, 1);
        meters.observe(StorageMetric.FSYNC_NANOS, 2_000_000);
        assertThat(scraped())
                .contains("# HELP trijet_server_client_frames_total Frames received from clients.")
                .contains("\ntrijet_server_client_frames_total 5.0\n")
                .contains("\ntrijet_server_member_bytes_sent_total 10.0\n")
                .contains("\ntrijet_server_client_connections 1.0\n")
                .contains("\ntrijet_storage_fsync_seconds_sum 0.002\n")
                .contains("\ntrijet_storage_fsync_seconds_bucket{le=\"0.001\"} 0\n")
                .contains("\ntrijet_storage_fsync_seconds_bucket{le=\"0.0025\"} 1\n");
    }

    @Test
    void fault_counters_are_there_at_zero_before_the_first_fault() {
        assertThat(scraped())
                .contains("\ntrijet_storage_damaged_ranges_found_total 0.0\n")
                .contains("\ntrijet_replication_cuts_refused_total 0.0\n")
                .contains("\ntrijet_broker_sends_refused_total 0.0\n")
                .contains("\ntrijet_server_member_messages_dropped_total 0.0\n")
                .doesNotContain("\ntrijet_replication_unsafe_bytes ");
    }

    /// A gauge that calls itself a counter could not be registered when it is first set.
    @Test
    void each_metric_is_updated_with_the_method_for_its_kind() throws Exception {
        var kinds = Map.of("add", Kind.COUNTER, "set", Kind.GAUGE, "observe", Kind.HISTOGRAM);
        var known = Meters.known().stream()
                .collect(Collectors.toMap(
                        metric -> metric.getClass().getSimpleName() + "." + metric.name(), Metric::kind));
        var reporting = Pattern.compile("\\.(add|set|observe)\\(\\s*(\\w+Metric\\.[A-Z_]+)");
        var found = new ArrayList<String>();
        try (var files = Files.walk(Path.of("..", ".."))) {
            for (var file : files.filter(MetersTest::isMain).toList()) {
                for (var match :
                        reporting.matcher(Files.readString(file)).results().toList()) {
                    found.add(match.group(2));
                    assertThat(known).as(file.toString()).containsEntry(match.group(2), kinds.get(match.group(1)));
                }
            }
        }
        assertThat(found).hasSizeGreaterThan(50);
    }

    private static boolean isMain(Path file) {
        return file.toString().endsWith(".java") && file.toString().contains("/src/main/java/");
    }

    @Test
    void process_and_jvm_metrics_are_exported() {
        assertThat(scraped()).contains("process_cpu_seconds_total").contains("jvm_memory_used_bytes");
    }
}
