// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.clock;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/// The time that a data directory has certainly observed: everything up to `untilMillis`, excluding the gaps.
///
/// A gap is wall-clock time during which no process ran: either an outage or a clock that was set ahead, and the two
/// cannot be distinguished. Data that is deleted by age must therefore be old enough without the gaps.
///
/// ```
///  0       8       10
///  ├ until ┼ count ┼ (from 8, to 8) … ┤        big-endian
/// ```
record ObservedTime(long untilMillis, List<Gap> gaps) {
    static final int MAX_GAPS = 64;
    static final int MAX_BYTES = 10 + 16 * MAX_GAPS;

    private static final ValueLayout.OfShort SHORT = ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    private static final int COUNT = 8, GAPS = 10, GAP_BYTES = 16;

    record Gap(long fromMillis, long toMillis) {
        /// Returns the length of this gap's overlap with the interval from `from` to `to`.
        private long within(long from, long to) {
            return Math.max(0, Math.min(toMillis, to) - Math.max(fromMillis, from));
        }

        /// Returns `later`, extended backwards by this gap's length. The uptime between the two must still count,
        /// or data would stop ageing once the list of gaps is full.
        private Gap movedInto(Gap later) {
            return new Gap(later.fromMillis - (toMillis - fromMillis), later.toMillis);
        }
    }

    ObservedTime {
        gaps = List.copyOf(gaps);
        if (gaps.size() > MAX_GAPS) throw new IllegalArgumentException(gaps.size() + " gaps");
    }

    /// Returns the uptime history of a node that has run without downtime until `untilMillis`.
    static ObservedTime whole(long untilMillis) {
        return new ObservedTime(untilMillis, List.of());
    }

    /// Returns a copy of this uptime history that records a restart at `startMillis`, with a new gap for the
    /// preceding downtime. If the clock was set back, existing gaps are clipped at the restart time.
    ObservedTime resumedAt(long startMillis) {
        var next = new ArrayList<Gap>();
        for (var gap : gaps)
            if (gap.fromMillis < startMillis) next.add(new Gap(gap.fromMillis, Math.min(gap.toMillis, startMillis)));
        if (startMillis > untilMillis) next.add(new Gap(untilMillis, startMillis));
        // Merge the two oldest gaps. At worst, this underestimates the age of old data.
        if (next.size() > MAX_GAPS) next.set(0, next.getFirst().movedInto(next.remove(1)));
        return new ObservedTime(startMillis, next);
    }

    /// Returns a copy of this uptime history in which the node has kept running until `nowMillis`.
    ObservedTime until(long nowMillis) {
        return new ObservedTime(nowMillis, gaps);
    }

    /// Returns a lower bound for the age of the timestamp `datedMillis`. Downtime is excluded, because it cannot be
    /// distinguished from a clock that was set ahead.
    long ageMillis(long datedMillis, long nowMillis) {
        long age = nowMillis - datedMillis;
        for (var gap : gaps) age -= gap.within(datedMillis, nowMillis);
        return age;
    }

    long gapMillis() {
        return gaps.stream().mapToLong(gap -> gap.toMillis - gap.fromMillis).sum();
    }

    /// Returns a lower bound for the real time: the time at which the node last ran, minus all recorded downtime.
    /// Downtime is subtracted because a clock that was set ahead looks the same.
    long certainMillis() {
        return untilMillis - gapMillis();
    }

    MemorySegment encode() {
        var bytes = MemorySegment.ofArray(new byte[GAPS + GAP_BYTES * gaps.size()]);
        bytes.set(LONG, 0, untilMillis);
        bytes.set(SHORT, COUNT, (short) gaps.size());
        for (int i = 0; i < gaps.size(); i++) {
            bytes.set(LONG, GAPS + GAP_BYTES * i, gaps.get(i).fromMillis);
            bytes.set(LONG, GAPS + GAP_BYTES * i + Long.BYTES, gaps.get(i).toMillis);
        }
        return bytes;
    }

    /// Decodes the output of `encode`, ignoring trailing bytes.
    static ObservedTime decode(MemorySegment bytes) {
        var gaps = new ArrayList<Gap>();
        int count = Math.min(MAX_GAPS, Short.toUnsignedInt(bytes.get(SHORT, COUNT)));
        for (int i = 0; i < count; i++)
            gaps.add(
                    new Gap(bytes.get(LONG, GAPS + GAP_BYTES * i), bytes.get(LONG, GAPS + GAP_BYTES * i + Long.BYTES)));
        return new ObservedTime(bytes.get(LONG, 0), gaps);
    }
}
