// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import java.util.concurrent.atomic.AtomicLong;

/// A rate limiter shared by all scrubbers of a node. A scrubber that runs alone gets the whole configured rate.
/// Thread-safe.
public final class ScrubPace {
    private final AtomicLong freeAtNanos = new AtomicLong(Long.MIN_VALUE);

    /// Charges one read to the shared rate limit, and returns how long the scrubber must wait before its next read.
    /// `stepNanos` is the read's size divided by the configured rate.
    long pauseAfter(long nowNanos, long stepNanos) {
        return freeAtNanos.updateAndGet(free -> Math.max(free, nowNanos) + stepNanos) - nowNanos;
    }
}
