// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.detector;

import java.time.Duration;

/// The times of heartbeats: whole multiples of their interval by the node's own clock. So the heartbeats of all
/// that share a thread are one wake-up of it, and what they say to one member is one write and one read.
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
