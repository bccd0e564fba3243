// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

/// Records metrics. Each module lists its metrics in one enum.
public interface Meter {
    /// A meter that records nothing, for commands that open a log but expose no metrics.
    Meter NONE = new Meter() {
        @Override
        public void add(Metric metric, long amount) {}

        @Override
        public void set(Metric metric, long value) {}

        @Override
        public void observe(Metric metric, long value) {}
    };

    /// Adds to a counter.
    void add(Metric metric, long amount);

    /// Sets a gauge.
    void set(Metric metric, long value);

    /// Adds an observation to a histogram.
    void observe(Metric metric, long value);
}
