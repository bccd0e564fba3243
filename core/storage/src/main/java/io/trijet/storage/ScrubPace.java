// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import java.util.concurrent.atomic.AtomicLong;

/// A rate limiter shared by all scrubbers of a node. A scrubber that runs alone gets the whole configured rate.
/// Thread-safe.
public final class ScrubPace {
    private final AtomicLong freeAtNanos = new AtomicLong(Long.MIN_VALUE);

    /// Reserves `stepNanos` of the shared time budget for one step, and returns how long the scrubber must wait
    /// before its next step.
    long pauseAfter(long nowNanos, long stepNanos) {
        return freeAtNanos.updateAndGet(free -> Math.max(free, nowNanos) + stepNanos) - nowNanos;
    }
}
