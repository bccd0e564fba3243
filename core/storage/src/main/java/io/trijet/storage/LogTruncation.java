// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Disk;
import io.trijet.environment.Tunable;
import java.io.IOException;
import java.lang.foreign.MemorySegment;

/// Truncates the log so that no crash can bring the tail back.
///
/// First copies the tail to `diverged/`. Then lowers the durable mark, so that nothing above the truncation point
/// counts as damage. Then deletes the later segments, and zeroes the truncated bytes in the last remaining one. Each
/// step is durable before the next, so a crash leaves the whole old tail, a prefix of it, or none of it.
final class LogTruncation {
    private static final Tunable CHUNK_BYTES = new Tunable("LogTruncation.CHUNK_BYTES", 1 << 16, 512);

    private final StorageContext context;
    private final DivergedLimits limits;
    private final Disk disk;
    private final Segments segments;
    private final DurableMark mark;
    private final int chunkBytes;

    LogTruncation(StorageContext context, DivergedLimits limits, Disk disk, Segments segments, DurableMark mark) {
        chunkBytes = context.tuned(CHUNK_BYTES);
        this.context = context;
        this.limits = limits;
        this.disk = disk;
        this.segments = segments;
        this.mark = mark;
    }

    void truncate(LogPoint point, long oldEnd) throws IOException {
        try (var files = new SegmentFiles(disk, segments.segmentBytes())) {
            DivergedTails.keep(context, limits, files, point, oldEnd);
        }
        mark.truncateTo(point);
        segments.deleteFrom(point.position());
        wipe(point.position(), oldEnd);
        for (var segment : segments.list()) segment.truncateTo(point.position());
    }

    /// Zeroes the truncated bytes in the segment that contains `position`, starting with the first record's header.
    private void wipe(long position, long oldEnd) throws IOException {
        var found = segments.at(position);
        if (found.isEmpty()) return;
        var segment = found.get();
        var zeros = MemorySegment.ofArray(new byte[chunkBytes]);
        long stop = Math.min(oldEnd, segment.end());
        for (long at = position; at < stop; at += chunkBytes)
            segment.write(at, zeros.asSlice(0, Math.min(chunkBytes, stop - at)));
        segment.file().fsync();
    }
}
