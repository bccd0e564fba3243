// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.trijet.environment.Meter;
import io.trijet.runtime.metrics.ServerMetric;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLongArray;

/// The duration of the longest task that the event loops have completed in about the last minute. Reading it resets
/// nothing, so all scrapers see the same value. Thread-safe.
final class LongestTask {
    static final int PERIOD_COUNT = 13;
    static final Duration PERIOD = Duration.ofSeconds(5);

    private final AtomicLongArray maxNanos = new AtomicLongArray(PERIOD_COUNT);
    private volatile int current;
    private volatile Meter meter = Meter.NONE;

    void reportTo(Meter gauge) {
        meter = gauge;
        publish();
    }

    /// Records a task. This writes nothing unless it is the longest of the current period.
    void record(long nanos) {
        int period = current;
        if (nanos <= maxNanos.get(period)) return;
        maxNanos.accumulateAndGet(period, nanos, Math::max);
        publish();
    }

    /// Forgets the oldest period. One thread calls this once per `PERIOD`.
    void advance() {
        int next = (current + 1) % PERIOD_COUNT;
        maxNanos.set(next, 0);
        current = next;
        publish();
    }

    private synchronized void publish() {
        long longest = 0;
        for (int period = 0; period < PERIOD_COUNT; period++) longest = Math.max(longest, maxNanos.get(period));
        meter.set(ServerMetric.LONGEST_TASK_NANOS, longest);
    }
}
