// SPDX-License-Identifier: Apache-2.0
package io.trijet.world;

import io.trijet.environment.Meter;
import io.trijet.environment.Metric;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/// A `Meter` that keeps counters and gauges, so that a test can assert that a fault was counted.
public final class RecordingMeter implements Meter {
    private final Map<Metric, Counter> counters = new HashMap<>();
    private final Map<Metric, Long> gauges = new HashMap<>();

    private static final class Counter {
        private long sum;
        private boolean isTouched;
    }

    @Override
    public void add(Metric metric, long amount) {
        var counter = counter(metric);
        counter.sum += amount;
        counter.isTouched = true;
    }

    private Counter counter(Metric metric) {
        return counters.computeIfAbsent(metric, _ -> new Counter());
    }

    @Override
    public void set(Metric metric, long value) {
        gauges.put(metric, value);
    }

    @Override
    public void observe(Metric metric, long value) {
        add(metric, 1);
    }

    /// The counter's sum, 0 if never touched. For a histogram the number of observations.
    public long count(Metric metric) {
        return counter(metric).sum;
    }

    /// Returns `count` without a look-up, for callers that ask after every event.
    public LongSupplier reader(Metric metric) {
        var counter = counter(metric);
        return () -> counter.sum;
    }

    /// The gauge's last value, 0 if never set.
    public long gauge(Metric metric) {
        return gauges.getOrDefault(metric, 0L);
    }

    /// Every counter that was ever touched, by name.
    public SortedMap<String, Long> counts() {
        var byName = new TreeMap<String, Long>(Comparator.naturalOrder());
        counters.forEach((metric, counter) -> {
            if (counter.isTouched) byName.merge(metric.name(), counter.sum, Long::sum);
        });
        return byName;
    }
}
