// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

/// A period of true time in which the shard's leader had not learned the agreed time, and used a clock that was
/// `errorMillis` ahead, or behind if that is negative. Delayed messages that it stored or delivered may be mistimed by
/// that much.
public record WrongClockPeriod(String shard, long fromMillis, long untilMillis, long errorMillis) {
    /// The tolerance for clock drift.
    private static final long DRIFT_MILLIS = 100;

    /// Returns true if the leader's clock showed the given time during this period.
    boolean showed(long storeMillis) {
        return overlaps(storeMillis - errorMillis - DRIFT_MILLIS, storeMillis - errorMillis + DRIFT_MILLIS);
    }

    boolean overlaps(long startMillis, long endMillis) {
        return startMillis <= untilMillis && endMillis >= fromMillis;
    }
}
