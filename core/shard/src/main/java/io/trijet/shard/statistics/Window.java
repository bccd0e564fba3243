// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.statistics;

import java.time.Duration;

/// Time window of a sum, and the number of its samples, as in RocketMQ's `StatsItem`.
public enum Window {
    MINUTE(0, 1, 6),
    HOUR(1, 60, 6),
    DAY(2, 360, 24);

    /// The length of a tick: the shortest sample period, and the unit in which time is counted.
    static final Duration TICK = Duration.ofSeconds(10);

    /// The window's index, starting with 0 for the shortest.
    private final int number;

    private final int sampleTicks;
    private final int samples;

    Window(int number, int sampleTicks, int samples) {
        this.number = number;
        this.sampleTicks = sampleTicks;
        this.samples = samples;
    }

    int number() {
        return number;
    }

    /// Returns the length of one sample, in 10 s ticks.
    int sampleTicks() {
        return sampleTicks;
    }

    /// Returns the number of complete samples retained, which excludes the sample in progress.
    int keptSamples() {
        return samples - 1;
    }

    int ticks() {
        return samples * sampleTicks;
    }
}
