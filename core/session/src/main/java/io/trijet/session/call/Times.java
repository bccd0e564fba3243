// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import java.time.Instant;

/// Converts the timestamps and durations of gRPC messages to and from milliseconds. Pure.
public final class Times {
    private static final int MILLIS = 1000;
    private static final int NANOS_PER_MILLI = 1_000_000;
    private static final long MIN_MILLIS = Instant.parse("0001-01-01T00:00:00Z").toEpochMilli();
    private static final long MAX_MILLIS =
            Instant.parse("9999-12-31T23:59:59.999Z").toEpochMilli();

    private Times() {}

    /// Converts epoch milliseconds to a timestamp, clamped to the years 1 to 9999. Remoting producers can store any
    /// time, and a client rejects the whole response if a timestamp is out of range.
    public static Timestamp point(long wantedMillis) {
        long millis = Math.clamp(wantedMillis, MIN_MILLIS, MAX_MILLIS);
        return Timestamp.newBuilder()
                .setSeconds(Math.floorDiv(millis, MILLIS))
                .setNanos(Math.floorMod(millis, MILLIS) * NANOS_PER_MILLI)
                .build();
    }

    public static long millis(Timestamp point) {
        return point.getSeconds() * MILLIS + point.getNanos() / NANOS_PER_MILLI;
    }

    public static Duration duration(long millis) {
        return Duration.newBuilder()
                .setSeconds(millis / MILLIS)
                .setNanos((int) (millis % MILLIS) * NANOS_PER_MILLI)
                .build();
    }

    public static long millis(Duration duration) {
        return duration.getSeconds() * MILLIS + duration.getNanos() / NANOS_PER_MILLI;
    }
}
