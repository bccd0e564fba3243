// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.statistics;

import java.time.Duration;

/// Time window of a sum, and the number of its samples, as in RocketMQ's `StatsItem`.
public enum Window {
    MINUTE(0, 1, 6),
    HOUR(1, 60, 6),
    DAY(2, 360, 24);

    /// The shortest sample; time is counted in these.
    static final Duration BEAT = Duration.ofSeconds(10);

    /// Windows are numbered from the shortest on.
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

    /// Beats in one sample.
    int sampleBeats() {
        return sampleBeats;
    }

    /// Samples that are complete; one more is being taken.
    int keptSamples() {
        return samples - 1;
    }

    int beats() {
        return samples * sampleBeats;
    }
}
