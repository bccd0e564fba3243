// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import java.util.concurrent.atomic.AtomicLong;

/// Spaces the steps of all scrubbers of a node, so that together they keep to the configured rate. One that works alone
/// gets all of it. Any lane.
public final class ScrubPace {
    private final AtomicLong freeAtNanos = new AtomicLong(Long.MIN_VALUE);

    /// Books a step that uses up `stepNanos` of the rate, and returns the pause until its scrubber's next turn.
    long pauseAfter(long nowNanos, long stepNanos) {
        return freeAtNanos.updateAndGet(free -> Math.max(free, nowNanos) + stepNanos) - nowNanos;
    }
}
