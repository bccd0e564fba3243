// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.detector;

import java.time.Duration;

/// Schedules heartbeats at whole multiples of their interval on the node's own clock. All heartbeats on one thread
/// therefore share one wake-up, and those to the same member share one write and one read.
public final class HeartbeatSchedule {
    private HeartbeatSchedule() {}

    /// Returns the number of whole intervals between the clock's zero and `nowNanos`.
    static long count(long nowNanos, Duration interval) {
        return Math.floorDiv(nowNanos, interval.toNanos());
    }

    /// Returns the time of the first heartbeat after `nowNanos`.
    public static long after(long nowNanos, Duration interval) {
        return (count(nowNanos, interval) + 1) * interval.toNanos();
    }
}
