// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.disk;

import java.util.concurrent.TimeUnit;

/// Computes when the reads of a slow disk complete. Reads share the throughput in order of arrival, and their latencies
/// overlap. Thread-safe.
final class ReadSchedule {
    private final long bytesPerSecond;
    private long latencyNanos;
    private long busyUntilNanos = Long.MIN_VALUE;

    ReadSchedule(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    /// Sets the latency of later reads. Zero also lifts the limit on throughput.
    synchronized void setLatency(long nanos) {
        latencyNanos = nanos;
    }

    /// Adds a read, and returns how long it takes.
    synchronized long add(int bytes, long nowNanos) {
        if (latencyNanos == 0) return 0;
        busyUntilNanos = Math.max(busyUntilNanos, nowNanos) + TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
        return busyUntilNanos - nowNanos + latencyNanos;
    }
}
