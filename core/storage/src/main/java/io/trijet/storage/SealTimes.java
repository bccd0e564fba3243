// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Clock;
import java.nio.ByteBuffer;
import java.util.Arrays;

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

    private static final int GROWTH = 256;

    private final Clock clock;
    // One entry for each sealed segment, ordered by position. A long log has thousands, so they are not objects.
    private long[] starts = {};
    /// A reading of the monotonic clock if `isMonotonic` is set; otherwise a wall-clock timestamp in milliseconds.
    private long[] times = {};

    private boolean[] isMonotonic = {};
    private int count;
    private int monotonicCount;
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
        put(segmentStart, wallMillis, false);
    }

    /// Records that the segment was sealed just now.
    void sealed(long segmentStart) {
        put(segmentStart, clock.nanos(), true);
    }

    private void put(long segmentStart, long time, boolean isOfThisProcess) {
        int index = indexOf(segmentStart);
        if (!isKnown(segmentStart)) move(index, index + 1);
        else if (isMonotonic[index]) monotonicCount--;
        starts[index] = segmentStart;
        times[index] = time;
        isMonotonic[index] = isOfThisProcess;
        if (isOfThisProcess) monotonicCount++;
    }

    /// Returns the index of the first entry at or above `segmentStart`.
    private int indexOf(long segmentStart) {
        int index = Arrays.binarySearch(starts, 0, count, segmentStart);
        return index >= 0 ? index : -index - 1;
    }

    /// Moves all entries from the index `from` on, so that they begin at the index `to`.
    private void move(int from, int to) {
        int length = count - from;
        count = to + length;
        if (count > starts.length) {
            starts = Arrays.copyOf(starts, count + GROWTH);
            times = Arrays.copyOf(times, starts.length);
            isMonotonic = Arrays.copyOf(isMonotonic, starts.length);
        }
        System.arraycopy(starts, from, starts, to, length);
        System.arraycopy(times, from, times, to, length);
        System.arraycopy(isMonotonic, from, isMonotonic, to, length);
    }

    boolean isKnown(long segmentStart) {
        return Arrays.binarySearch(starts, 0, count, segmentStart) >= 0;
    }

    /// Returns a lower bound on the time since the segment was sealed. Its seal time must be known.
    long ageMillis(long segmentStart) {
        int index = Arrays.binarySearch(starts, 0, count, segmentStart);
        if (index < 0) throw new IllegalArgumentException("segment " + segmentStart + " is not sealed");
        if (!isMonotonic[index] && times[index] > clock.wallMillis()) {
            sealed(segmentStart);
            hasWrongDates = true;
        }
        return isMonotonic[index] ? (clock.nanos() - times[index]) / NANOS_PER_MILLI : clock.ageMillis(times[index]);
    }

    /// Returns true if the seal timestamps on disk must be rewritten: either a timestamp lay in the future, or the
    /// wall clock has jumped since they were written.
    boolean isOutdated() {
        boolean isCorrected = Math.abs(originMillis() - storedOriginMillis) > CORRECTION_MILLIS;
        return hasWrongDates || (isCorrected && monotonicCount > 0);
    }

    int count() {
        return count;
    }

    /// Writes the start and the seal timestamp of each segment, based on the current wall clock.
    void store(ByteBuffer out) {
        storedOriginMillis = originMillis();
        hasWrongDates = false;
        for (int i = 0; i < count; i++)
            out.putLong(starts[i]).putLong(isMonotonic[i] ? storedOriginMillis + times[i] / NANOS_PER_MILLI : times[i]);
    }

    void forgetFrom(long segmentStart) {
        remove(indexOf(segmentStart), count);
    }

    void forgetBelow(long segmentStart) {
        remove(0, indexOf(segmentStart));
    }

    private void remove(int from, int until) {
        for (int i = from; i < until; i++) if (isMonotonic[i]) monotonicCount--;
        move(until, from);
    }
}
