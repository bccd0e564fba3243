// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.log;

import io.trijet.environment.Clock;
import java.util.function.LongConsumer;

/// Measures the fsync latency of a log, one sample at a time, as a waiting message experiences it. Owned by the shard's
/// lane.
final class FsyncTimer {
    private static final long NONE = -1;

    private final Clock clock;
    private final LongConsumer took;
    private long awaitedEnd = NONE;
    private long beganNanos;

    FsyncTimer(Clock clock, LongConsumer took) {
        this.clock = clock;
        this.took = took;
    }

    /// Called when the log is written up to `end` and awaits an fsync. A lower `end` than before indicates a
    /// truncation.
    void written(long end, long persistedEnd) {
        if (awaitedEnd != NONE && end >= awaitedEnd && persistedEnd < awaitedEnd) return;
        awaitedEnd = end > persistedEnd ? end : NONE;
        beganNanos = clock.nanos();
    }

    void persisted(long end) {
        if (awaitedEnd == NONE || end < awaitedEnd) return;
        awaitedEnd = NONE;
        took.accept(clock.nanos() - beganNanos);
    }
}
