// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.detector;

import io.trijet.environment.Meter;
import io.trijet.replication.ReplicationMetric;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Publishes the largest lag among a node's lanes, so that idle event loops do not hide an overloaded one.
/// Thread-safe.
public final class LaneLags {
    private final Meter meter;
    private final Map<String, Long> lags = new ConcurrentHashMap<>();

    LaneLags(Meter meter) {
        this.meter = meter;
    }

    /// Records how late a component's last timer fired, replacing that component's previous value, and publishes
    /// the largest lag.
    public void report(String source, long lateNanos) {
        lags.put(source, lateNanos);
        long largest = 0;
        for (long lag : lags.values()) largest = Math.max(largest, lag);
        meter.set(ReplicationMetric.LANE_LAG, largest);
    }
}
