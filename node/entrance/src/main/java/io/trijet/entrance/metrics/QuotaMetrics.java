// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.metrics;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.trijet.shard.quota.Excesses;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/// Metrics labelled by quota entity and quota. Cardinality stays low because `Excesses` tracks a bounded number of
/// entities.
public final class QuotaMetrics implements MultiCollector {
    private final Supplier<List<Excesses.Total>> excesses;

    private QuotaMetrics(Supplier<List<Excesses.Total>> excesses) {
        this.excesses = excesses;
    }

    public static void register(PrometheusRegistry registry, Supplier<List<Excesses.Total>> excesses) {
        registry.register(new QuotaMetrics(excesses));
    }

    @Override
    public MetricSnapshots collect() {
        var all = excesses.get();
        if (all.isEmpty()) return MetricSnapshots.of();
        return MetricSnapshots.of(
                counter(
                        "trijet_quota_slowed",
                        "Sends and pulls throttled, by entity and quota.",
                        all,
                        Excesses.Total::slowed),
                counter(
                        "trijet_quota_refused",
                        "Sends and pulls rejected, by entity and quota.",
                        all,
                        Excesses.Total::refused));
    }

    private static CounterSnapshot counter(
            String name, String help, List<Excesses.Total> all, ToLongFunction<Excesses.Total> count) {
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
