// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.rounds.Polling;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/// Counts the messages delivered so far to all consumer groups of a run: first deliveries and redeliveries.
/// Thread-safe.
final class ReadCount {
    private static final Duration POLL = Duration.ofMillis(1);

    private final AtomicLong fresh = new AtomicLong();
    private final AtomicLong again = new AtomicLong();

    void add(boolean isFresh) {
        (isFresh ? fresh : again).incrementAndGet();
    }

    long fresh() {
        return fresh.get();
    }

    long again() {
        return again.get();
    }

    /// Waits until `wanted` messages have been delivered, not counting redeliveries. Returns false if no new
    /// message arrives within the timeout.
    boolean await(long wanted, Duration idleTimeout) throws InterruptedException {
        return Polling.whileProgressing(idleTimeout, POLL, this::fresh, () -> fresh() >= wanted);
    }
}
