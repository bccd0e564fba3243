// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import java.time.Duration;
import java.util.List;

/// Decides which segments are deleted. Whole segments only, oldest first, and never the one being written.
/// Pure.
public final class Retention {
    private Retention() {}

    /// The limits on the age and size of the log.
    ///
    /// - `keep`: a segment is deleted once its newest byte is older than this.
    /// - `maxBytes`: the log is kept below this size, except for the segment being written.
    /// - `earlyPercent`: with the disk this full, the oldest segment may be deleted whatever its age.
    /// - `rejectPercent`: the disk usage at which sends are rejected.
    public record Limits(Duration keep, long maxBytes, int earlyPercent, int rejectPercent) {
        public static final Limits DEFAULT = new Limits(Duration.ofDays(3), Long.MAX_VALUE, 85, 95);

        public Limits {
            if (keep.isNegative() || keep.isZero())
                throw new IllegalArgumentException("retention must be positive, was " + keep);
            if (maxBytes <= 0) throw new IllegalArgumentException("retention-size must be positive, was " + maxBytes);
            if (earlyPercent < 1 || earlyPercent > 100)
                throw new IllegalArgumentException("disk-delete-percent must be 1 to 100, was " + earlyPercent);
            if (rejectPercent < earlyPercent || rejectPercent > 100)
                throw new IllegalArgumentException("disk-reject-percent must be from disk-delete-percent ("
                        + earlyPercent + ") to 100, was " + rejectPercent);
        }
    }

    /// Fill level of the disk.
    public enum Fullness {
        ROOMY,
        /// Segments may be deleted before they expire.
        TIGHT,
        /// Sends are rejected.
        FULL
    }

    /// Classifies a disk's usage from its size and free space.
    public static Fullness fullness(Limits limits, long totalBytes, long usableBytes) {
        double usedPercent = totalBytes <= 0 ? 100 : 100.0 * (totalBytes - usableBytes) / totalBytes;
        if (usedPercent >= limits.rejectPercent()) return Fullness.FULL;
        return usedPercent >= limits.earlyPercent() ? Fullness.TIGHT : Fullness.ROOMY;
    }

    /// Returns the position below which the log may be deleted. `needed` is the oldest position that a checkpoint
    /// or a connected replica still needs: nothing at or above it is deleted. `segments` are oldest first. With
    /// `deletesEarly` the oldest segment is deleted whatever its age.
    ///
    /// A segment is at least as old as any later segment, even if an incorrect clock recorded a newer seal time.
    public static long deleteBelow(Limits limits, List<SegmentInfo> segments, boolean deletesEarly, long needed) {
        if (segments.isEmpty()) return 0;
        long logEnd = segments.getLast().end();
        long below = segments.getFirst().start();
        long expiredEnd = expiredEnd(limits, segments);
        boolean early = deletesEarly;
        for (var segment : segments) {
            if (!segment.isSealed() || segment.end() > needed) break;
            boolean tooLarge = logEnd - segment.start() > limits.maxBytes();
            if (segment.end() > expiredEnd && !tooLarge && !early) break;
            early = false;
            below = segment.end();
        }
        return below;
    }

    /// Returns the end of the newest expired segment, or the start of the first segment if none has expired.
    private static long expiredEnd(Limits limits, List<SegmentInfo> segments) {
        long end = segments.getFirst().start();
        for (var segment : segments)
            if (segment.isSealed() && segment.ageMillis() > limits.keep().toMillis()) end = segment.end();
        return end;
    }
}
