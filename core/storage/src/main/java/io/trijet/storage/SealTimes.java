// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Clock;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;

/// Time since each segment was sealed. Owned by the log's lane.
///
/// Segments sealed by this process are timed with its monotonic clock, which stays correct whatever it later learns
/// about the wall clock. Earlier processes left wall-clock timestamps, which may be wrong: a timestamp in the future
/// counts as now.
final class SealTimes {
    private static final long NANOS_PER_MILLI = 1_000_000;
    /// Stored dates are written anew once the wall clock was corrected by more.
    private static final long CORRECTION_MILLIS = 1_000;

    private final Clock clock;
    private final NavigableMap<Long, Long> storedMillis = new TreeMap<>();
    private final NavigableMap<Long, Long> sealedNanos = new TreeMap<>();
    /// What the wall clock showed at the monotonic clock's 0 when the dates were last stored.
    private long storedOriginMillis;
    private boolean hasWrongDates;

    SealTimes(Clock clock) {
        this.clock = clock;
        storedOriginMillis = originMillis();
    }

    private long originMillis() {
        return clock.wallMillis() - clock.nanos() / NANOS_PER_MILLI;
    }

    /// An earlier process left this date.
    void stored(long segmentStart, long wallMillis) {
        storedMillis.put(segmentStart, wallMillis);
    }

    /// The segment was sealed now.
    void sealed(long segmentStart) {
        storedMillis.remove(segmentStart);
        sealedNanos.put(segmentStart, clock.nanos());
    }

    boolean isKnown(long segmentStart) {
        return storedMillis.containsKey(segmentStart) || sealedNanos.containsKey(segmentStart);
    }

    /// How long ago the segment was sealed, at least. It must be known.
    long ageMillis(long segmentStart) {
        var stored = storedMillis.get(segmentStart);
        if (stored != null && stored > clock.wallMillis()) {
            sealed(segmentStart);
            hasWrongDates = true;
        }
        var nanos = sealedNanos.get(segmentStart);
        if (nanos != null) return (clock.nanos() - nanos) / NANOS_PER_MILLI;
        if (stored == null) throw new IllegalArgumentException("segment " + segmentStart + " is not sealed");
        return clock.ageMillis(stored);
    }

    /// True if dates are stored that were found to be wrong, or come from a wall clock that was corrected since.
    boolean isOutdated() {
        boolean isCorrected = Math.abs(originMillis() - storedOriginMillis) > CORRECTION_MILLIS;
        return hasWrongDates || (isCorrected && !sealedNanos.isEmpty());
    }

    /// The date of each segment, by its start, as the wall clock is now.
    SortedMap<Long, Long> toStore() {
        storedOriginMillis = originMillis();
        hasWrongDates = false;
        var dates = new TreeMap<>(storedMillis);
        sealedNanos.forEach((start, nanos) -> dates.put(start, storedOriginMillis + nanos / NANOS_PER_MILLI));
        return dates;
    }

    void forgetFrom(long segmentStart) {
        storedMillis.tailMap(segmentStart, true).clear();
        sealedNanos.tailMap(segmentStart, true).clear();
    }

    void forgetBelow(long segmentStart) {
        storedMillis.headMap(segmentStart, false).clear();
        sealedNanos.headMap(segmentStart, false).clear();
    }
}
