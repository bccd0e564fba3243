// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.statistics;

import io.trijet.environment.Clock;

/// The messages produced and consumed since the process started, excluding system topics, and the totals at the last
/// two midnights in this machine's time zone (RocketMQ: `BrokerStats`). Owned by the shard's lane.
public final class DayTotals {
    private static final long DAY_MILLIS = 86_400_000;

    /// The numbers of messages produced and consumed up to one moment.
    public record Totals(long in, long out) {}

    private final Clock clock;
    private long in;
    private long out;
    private long day;
    private Totals today = new Totals(0, 0);
    private Totals yesterday = today;

    public DayTotals(Clock clock) {
        this.clock = clock;
        day = dayOf(clock);
    }

    public void in(int messages) {
        in += messages;
    }

    public void out(int messages) {
        out += messages;
    }

    /// Rolls the totals over if a new day has started. Called every second. Setting the wall clock back does not
    /// repeat a rollover.
    public void rollOver() {
        long now = dayOf(clock);
        if (now <= day) return;
        yesterday = now == day + 1 ? today : now();
        today = now();
        day = now;
    }

    public Totals now() {
        return new Totals(in, out);
    }

    /// Returns the totals at the start of today.
    public Totals today() {
        return today;
    }

    /// Returns the totals at the start of yesterday.
    public Totals yesterday() {
        return yesterday;
    }

    private static long dayOf(Clock clock) {
        return Math.floorDiv(clock.wallMillis() + clock.zoneOffsetMillis(), DAY_MILLIS);
    }
}
