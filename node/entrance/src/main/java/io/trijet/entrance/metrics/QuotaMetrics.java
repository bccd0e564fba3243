// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.metrics;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.trijet.dispatch.quota.QuotaViolations;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/// Metrics labelled by quota entity and quota. Cardinality stays low because `QuotaViolations` tracks a bounded number
/// of entities.
public final class QuotaMetrics implements MultiCollector {
    private final Supplier<List<QuotaViolations.Total>> violations;

    private QuotaMetrics(Supplier<List<QuotaViolations.Total>> violations) {
        this.violations = violations;
    }

    public static void register(PrometheusRegistry registry, Supplier<List<QuotaViolations.Total>> violations) {
        registry.register(new QuotaMetrics(violations));
    }

    @Override
    public MetricSnapshots collect() {
        var all = violations.get();
        if (all.isEmpty()) return MetricSnapshots.of();
        return MetricSnapshots.of(
                counter(
                        "trijet_quota_slowed",
                        "Sends and pulls throttled, by entity and quota.",
                        all,
                        QuotaViolations.Total::slowed),
                counter(
                        "trijet_quota_refused",
                        "Sends and pulls rejected, by entity and quota.",
                        all,
                        QuotaViolations.Total::rejected));
    }

    private static CounterSnapshot counter(
            String name, String help, List<QuotaViolations.Total> all, ToLongFunction<QuotaViolations.Total> count) {
        var counter = CounterSnapshot.builder().name(name).help(help);
        for (var total : all)
            counter.dataPoint(CounterDataPointSnapshot.builder()
                    .value((double) count.applyAsLong(total))
                    .labels(Labels.of(
                            "who", total.who().toString(), "quota", total.kind().option()))
                    .build());
        return counter.build();
    }
}
