// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.statistics;

import java.time.Duration;

/// Time window of a sum, and the number of its samples, as in RocketMQ's `StatsItem`.
public enum Window {
    MINUTE(0, 1, 6),
    HOUR(1, 60, 6),
    DAY(2, 360, 24);

    /// The length of a tick: the shortest sample period, and the unit in which time is counted.
    static final Duration BEAT = Duration.ofSeconds(10);

    /// The window's index, starting with 0 for the shortest.
    private final int number;

    private final int sampleBeats;
    private final int samples;

    Window(int number, int sampleBeats, int samples) {
        this.number = number;
        this.sampleBeats = sampleBeats;
        this.samples = samples;
    }

    int number() {
        return number;
    }

    /// Returns the length of one sample, in 10 s ticks.
    int sampleBeats() {
        return sampleBeats;
    }

    /// Returns the number of complete samples retained, which excludes the sample in progress.
    int keptSamples() {
        return samples - 1;
    }

    int beats() {
        return samples * sampleBeats;
    }
}
