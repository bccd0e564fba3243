// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.metrics;

import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.instrumentation.jvm.JvmMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.trijet.broker.view.NodeView;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/// Writes all metrics in Prometheus' format. Thread-safe.
public final class PrometheusText {
    public static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;

    private final PrometheusRegistry registry;
    private final LagAges lagAges = new LagAges(System::nanoTime, System::currentTimeMillis);
    private final PrometheusTextFormatWriter writer = PrometheusTextFormatWriter.create();

    public PrometheusText(PrometheusRegistry registry) {
        this.registry = registry;
        JvmMetrics.builder().register(registry);
    }

    /// Writes the counters and, if there is one, the metrics of the node's view. `isReady` as `/health/ready` says.
    public byte[] write(Optional<NodeView> view, boolean isReady, StoredTimes times) {
        var all = MetricSnapshots.builder();
        var counted = registry.scrape(name -> view.isEmpty() || !ViewMetrics.REPLACED.contains(name));
        counted.forEach(all::metricSnapshot);
        all.metricSnapshot(ready(isReady));
        view.ifPresent(seen -> {
            RocketMqCounters.of(counted, seen).forEach(all::metricSnapshot);
            ViewMetrics.of(seen, lagAges, times).forEach(all::metricSnapshot);
        });
        var text = new ByteArrayOutputStream();
        try {
            writer.write(text, all.build(), EscapingScheme.ALLOW_UTF8);
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory cannot fail", e);
        }
        return text.toByteArray();
    }

    private static GaugeSnapshot ready(boolean isReady) {
        return GaugeSnapshot.builder()
                .name("trijet_ready")
                .help("1 while /health/ready returns 200.")
                .dataPoint(
                        GaugeDataPointSnapshot.builder().value(isReady ? 1 : 0).build())
                .build();
    }
}
