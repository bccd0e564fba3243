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
    /// The largest jump of the wall clock that is ignored. After a larger jump, the timestamps on disk are
    /// rewritten.
    private static final long CORRECTION_MILLIS = 1_000;

    private final Clock clock;
    private final NavigableMap<Long, Long> storedMillis = new TreeMap<>();
    private final NavigableMap<Long, Long> sealedNanos = new TreeMap<>();
    /// The offset of the wall clock from the monotonic clock when the timestamps were last stored.
    private long storedOriginMillis;
    private boolean hasWrongDates;

    SealTimes(Clock clock) {
        this.clock = clock;
        storedOriginMillis = originMillis();
    }

    private long originMillis() {
        return clock.wallMillis() - clock.nanos() / NANOS_PER_MILLI;
    }

    /// Registers the time at which a segment was sealed (became full), as read from disk at startup.
    void stored(long segmentStart, long wallMillis) {
        storedMillis.put(segmentStart, wallMillis);
    }

    /// Records that the segment was sealed just now.
    void sealed(long segmentStart) {
        storedMillis.remove(segmentStart);
        sealedNanos.put(segmentStart, clock.nanos());
    }

    boolean isKnown(long segmentStart) {
        return storedMillis.containsKey(segmentStart) || sealedNanos.containsKey(segmentStart);
    }

    /// Returns a lower bound on the time since the segment was sealed. Its seal time must be known.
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

    /// Returns true if the seal timestamps on disk must be rewritten: either a timestamp lay in the future, or the
    /// wall clock has jumped since they were written.
    boolean isOutdated() {
        boolean isCorrected = Math.abs(originMillis() - storedOriginMillis) > CORRECTION_MILLIS;
        return hasWrongDates || (isCorrected && !sealedNanos.isEmpty());
    }

    /// Returns the seal timestamps to store, keyed by segment start and based on the current wall clock.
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
