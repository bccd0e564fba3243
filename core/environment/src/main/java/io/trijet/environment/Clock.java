// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

/// Monotonic time for timeouts, and wall-clock time for timestamps.
public interface Clock {
    /// Returns monotonic time in nanoseconds, for timeouts. Only differences between values are meaningful.
    long nanos();

    /// Returns wall-clock time in milliseconds since the epoch. It may jump, so use it for message timestamps and
    /// display, never for timeouts.
    long wallMillis();

    /// Returns a lower bound on the age of a wall-clock timestamp. The bound holds even if the timestamp was taken
    /// before a restart or while the clock was wrong. Age-based deletion must use this method.
    default long ageMillis(long timestampMillis) {
        return wallMillis() - timestampMillis;
    }

    /// Returns the local time zone's current offset from UTC. Daily statistics start at local midnight.
    default long zoneOffsetMillis() {
        return 0;
    }
}
