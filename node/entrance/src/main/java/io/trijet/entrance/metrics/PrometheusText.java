// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.metrics;

import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.instrumentation.jvm.JvmMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.trijet.environment.MemoryBudget;
import io.trijet.shard.view.NodeView;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Writes all metrics in Prometheus' format. Thread-safe.
public final class PrometheusText {
    public static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;

    private final PrometheusRegistry registry;
    private final LagAges lagAges;
    private final PrometheusTextFormatWriter writer = PrometheusTextFormatWriter.create();

    public PrometheusText(PrometheusRegistry registry, MemoryBudget budget) {
        lagAges = new LagAges(budget, System::nanoTime, System::currentTimeMillis);
        this.registry = registry;
        JvmMetrics.builder().register(registry);
    }

    /// Writes the registered metrics and, if `view` is present, the metrics derived from it. `isReady` is the state
    /// of `/health/ready`. `failing` lists the consumer groups whose attempts to consume all fail.
    public void write(
            Optional<NodeView> view, boolean isReady, List<String> failing, MessageLocator locator, OutputStream out)
            throws IOException {
        var ages = view.map(seen -> lagAges.begin(seen, locator));
        var all = MetricSnapshots.builder();
        var counted = registry.scrape(name -> view.isEmpty() || !ViewMetrics.REPLACED.contains(name));
        counted.forEach(all::metricSnapshot);
        all.metricSnapshot(ready(isReady));
        view.ifPresent(seen -> {
            RocketMqCounters.of(counted, seen).forEach(all::metricSnapshot);
            ViewMetrics.of(seen).forEach(all::metricSnapshot);
        });
        out.write(format(all.build()));
        if (view.isEmpty()) return;
        var lines = new MetricLines(out);
        new LagMetrics(view.get(), lines).write(ages.orElseThrow());
        new AccountMetrics(view.get(), lines).write(failing);
    }

    /// Formats the metrics on a platform thread. On a virtual one, the library's `BufferedWriter` starts small and
    /// is copied for each write until it holds 8,192 characters, which leaves over 10 MB of garbage.
    private byte[] format(MetricSnapshots metrics) {
        var text = new ByteArrayOutputStream();
        Runnable write = () -> {
            try {
                writer.write(text, metrics, EscapingScheme.ALLOW_UTF8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
        CompletableFuture.runAsync(write, Thread.ofPlatform().name("metrics").daemon()::start)
                .join();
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
