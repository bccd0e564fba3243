// SPDX-License-Identifier: Apache-2.0
package io.trijet.world;

import io.trijet.environment.Meter;
import io.trijet.environment.Metric;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/// A `Meter` that keeps counters and gauges, so that a test can assert that a fault was counted.
public final class RecordingMeter implements Meter {
    private final Map<Metric, Counter> counters = new HashMap<>();
    private final Map<Metric, Long> gauges = new HashMap<>();
    private final Set<Metric> raisedGauges = new HashSet<>();

    private static final class Counter {
        private long sum;
        private boolean isTouched;
        private Runnable whenRaised = () -> {};
    }

    @Override
    public void add(Metric metric, long amount) {
        var counter = counter(metric);
        counter.sum += amount;
        counter.isTouched = true;
        if (amount > 0) counter.whenRaised.run();
    }

    /// Sets the listener that is called whenever the counter rises, in the task that raises it.
    public void whenRaised(Metric metric, Runnable listener) {
        counter(metric).whenRaised = listener;
    }

    private Counter counter(Metric metric) {
        return counters.computeIfAbsent(metric, _ -> new Counter());
    }

    @Override
    public void set(Metric metric, long value) {
        gauges.put(metric, value);
        if (value > 0) raisedGauges.add(metric);
    }

    @Override
    public void observe(Metric metric, long value) {
        add(metric, 1);
    }

    /// Returns a counter's sum, or a histogram's number of observations; 0 if it was never updated.
    public long count(Metric metric) {
        return counter(metric).sum;
    }

    /// Returns a supplier of the metric's `count` that needs no lookup, for callers that poll after every event.
    public LongSupplier reader(Metric metric) {
        var counter = counter(metric);
        return () -> counter.sum;
    }

    /// Returns the gauge's last value, or 0 if it was never set.
    public long gauge(Metric metric) {
        return gauges.getOrDefault(metric, 0L);
    }

    /// Returns true if the gauge was ever above 0.
    public boolean wasRaised(Metric metric) {
        return raisedGauges.contains(metric);
    }

    /// Returns the sums of all counters that were ever updated, by name.
    public SortedMap<String, Long> counts() {
        var byName = new TreeMap<String, Long>(Comparator.naturalOrder());
        counters.forEach((metric, counter) -> {
            if (counter.isTouched) byName.merge(metric.name(), counter.sum, Long::sum);
        });
        return byName;
    }
}
