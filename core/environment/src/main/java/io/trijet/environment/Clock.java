// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

/// Monotonic time for timeouts, and wall-clock time for timestamps.
public interface Clock {
    /// Monotonic nanoseconds. Only differences have a meaning. Use this for timeouts.
    long nanos();

    /// Milliseconds since 1970 by the wall clock, which may jump. For message timestamps and people, never for
    /// timeouts.
    long wallMillis();

    /// How long ago something was, at least, that this clock dated: maybe in an earlier process, and maybe while it
    /// was wrong. What is deleted by its age must be older by this.
    default long ageMillis(long datedMillis) {
        return wallMillis() - datedMillis;
    }

    /// The local time zone's offset from UTC now: daily figures begin at local midnight.
    default long zoneOffsetMillis() {
        return 0;
    }
}
