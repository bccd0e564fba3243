// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.detector;

import java.time.Duration;

/// Schedules heartbeats at whole multiples of their interval on the node's own clock. All heartbeats on one thread
/// therefore share one wake-up, and those to the same member share one write and one read.
public final class HeartbeatSchedule {
    private HeartbeatSchedule() {}

    /// How many heartbeats there have been by `nowNanos`, counted from the clock's zero.
    static long count(long nowNanos, Duration interval) {
        return Math.floorDiv(nowNanos, interval.toNanos());
    }

    /// The first heartbeat after `nowNanos`.
    public static long after(long nowNanos, Duration interval) {
        return (count(nowNanos, interval) + 1) * interval.toNanos();
    }
}
