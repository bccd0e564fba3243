// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.rounds.Polling;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/// Count of the messages that all consumer groups of a run were given so far: those that a group had not had yet, and
/// those that it was given again. Any thread.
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

    /// Waits for so many that were given for the first time; false once nothing new has come for `patience`.
    boolean await(long wanted, Duration patience) throws InterruptedException {
        return Polling.whileMoving(patience, POLL, this::fresh, () -> fresh() >= wanted);
    }
}
