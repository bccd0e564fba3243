// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.timer;

import io.trijet.cluster.config.DelayLimits;
import io.trijet.environment.Clock;
import io.trijet.storage.index.TimerIndex;
import java.util.function.Supplier;

/// Delayed messages of a shard: their index, tally, clock and limits. Owned by the shard's lane.
public record Timers(TimerIndex index, TimerTally tally, Clock clock, Supplier<DelayLimits> live) {
    /// Returns the current limits.
    public DelayLimits limits() {
        return live.get();
    }
}
