// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import java.time.Duration;

/// Settings of the scrubber, which rereads the log and the kept files in the background to find bit rot before a
/// consumer needs the data.
///
/// - `bytesPerSecond`: the maximum rate of the whole node; 0 disables scrubbing. Damage that a reader found is still
///   checked.
/// - `passEvery`: pause after a complete pass.
public record ScrubConfig(long bytesPerSecond, Duration passEvery) {
    private static final Duration MAX_PASS_INTERVAL = Duration.ofDays(365);

    public ScrubConfig {
        if (bytesPerSecond < 0)
            throw new IllegalArgumentException("scrub-bytes-per-second must be 0 or more, was " + bytesPerSecond);
        if (passEvery.isNegative() || passEvery.compareTo(MAX_PASS_INTERVAL) > 0)
            throw new IllegalArgumentException("scrub-every must be 0 to 365 days, was " + passEvery);
    }

    /// Returns the defaults: 8 MiB/s and one pass per day.
    public static ScrubConfig defaults() {
        return new ScrubConfig(8L << 20, Duration.ofDays(1));
    }
}
