// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;

/// Converts the timestamps and durations of gRPC messages to and from milliseconds. Pure.
public final class Times {
    private static final int MILLIS = 1000;
    private static final int NANOS_PER_MILLI = 1_000_000;

    private Times() {}

    public static Timestamp point(long millis) {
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
