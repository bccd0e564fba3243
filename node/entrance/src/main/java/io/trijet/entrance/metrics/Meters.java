// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.metrics;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Meter;
import io.trijet.environment.Metric;
import io.trijet.environment.Metric.Kind;
import io.trijet.environment.Metric.Unit;
import io.trijet.replication.ReplicationMetric;
import io.trijet.runtime.metrics.ServerMetric;
import io.trijet.storage.StorageMetric;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// The node's `Meter`, on Prometheus. All counters exist with the value 0 from the start, because a scraper
/// sees no increase in a counter that appears with its first fault.
///
/// Thread-safe. The name is derived from the enum and its constant: `StorageMetric.TORN_TAILS_CUT` becomes
/// `trijet_storage_torn_tails_cut_total`; nanoseconds become seconds. Exemplars are off: there is no tracing, and the
/// library would wake a thread for each change that might become one.
public final class Meters implements Meter {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final double[] SECONDS = {
        0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5
    };
    private static final double[] AMOUNTS = {1, 2, 4, 8, 16, 32, 64, 128, 256, 1024, 4096, 16_384, 65_536, 1_048_576};

    private final PrometheusRegistry registry;
    private final Map<Metric, Counter> counters = new ConcurrentHashMap<>();
    private final Map<Metric, Gauge> gauges = new ConcurrentHashMap<>();
    private final Map<Metric, Histogram> histograms = new ConcurrentHashMap<>();

    public Meters(PrometheusRegistry registry) {
        this.registry = registry;
        for (var metric : known()) if (metric.kind() == Kind.COUNTER) counters.put(metric, counter(metric));
    }

    /// Returns the metrics of all modules.
    static List<Metric> known() {
        return Stream.<Metric[]>of(
                        StorageMetric.values(),
                        ReplicationMetric.values(),
                        BrokerMetric.values(),
                        ServerMetric.values())
                .flatMap(Stream::of)
                .toList();
    }

    @Override
    public void add(Metric metric, long amount) {
        var counter = counters.get(metric);
        if (counter == null) counter = counters.computeIfAbsent(metric, this::counter);
        counter.inc(scaled(metric, amount));
    }

    @Override
    public void set(Metric metric, long value) {
        var gauge = gauges.get(metric);
        if (gauge == null) gauge = gauges.computeIfAbsent(metric, this::gauge);
        gauge.set(scaled(metric, value));
    }

    @Override
    public void observe(Metric metric, long value) {
        var histogram = histograms.get(metric);
        if (histogram == null) histogram = histograms.computeIfAbsent(metric, this::histogram);
        histogram.observe(scaled(metric, value));
    }

    private static double scaled(Metric metric, long value) {
        return metric.unit() == Unit.NANOS ? value / NANOS_PER_SECOND : value;
    }

    private Counter counter(Metric metric) {
        return Counter.builder()
                .name(name(metric))
                .help(metric.meaning())
                .withoutExemplars()
                .register(registry);
    }

    private Gauge gauge(Metric metric) {
        return Gauge.builder()
                .name(name(metric))
                .help(metric.meaning())
                .withoutExemplars()
                .register(registry);
    }

    private Histogram histogram(Metric metric) {
        return Histogram.builder()
                .name(name(metric))
                .help(metric.meaning())
                .classicOnly()
                .classicUpperBounds(metric.unit() == Unit.NANOS ? SECONDS : AMOUNTS)
                .withoutExemplars()
                .register(registry);
    }

    /// Returns the exported name, without the `_total` suffix of counters.
    static String name(Metric metric) {
        var prefix = metric.getClass().getSimpleName().replaceFirst("Metrics?$", "");
        if (prefix.isEmpty())
            prefix = metric.getClass().getSuperclass().getSimpleName().replaceFirst("Metrics?$", "");
        var name = "trijet_" + prefix.toLowerCase(Locale.ROOT) + "_"
                + metric.name().toLowerCase(Locale.ROOT).replaceFirst("_(total|nanos|seconds)$", "");
        return switch (metric.unit()) {
            case COUNT -> name;
            case BYTES -> name.contains("bytes") ? name : name + "_bytes";
            case NANOS -> name + "_seconds";
        };
    }
}
