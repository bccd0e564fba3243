// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Disk.Fsynced;
import io.trijet.environment.DiskPurpose;
import io.trijet.environment.Tunable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes zeros ahead of the log's end, into the next segment too, because an fsync of an overwrite costs about half as
/// much as one of a growing file. This also removes stale bytes after the log's end.
///
/// Each write preallocates a proportional share, in steps. A step is small enough that the fsync which includes it is
/// not much slower, and large enough that few fsyncs include one: the zeros are not adjacent to the data and need a
/// separate disk request. If fsyncs are large anyway, nothing is preallocated, since that would double the bytes
/// written while the disk is busiest.
///
/// The fsyncs of the data include the zeros. A segment without data is fsynced once, when it holds half of
/// `aheadBytes`. Preallocation affects only speed: appends may overtake it, and if the disk is too full it is retried
/// later.
///
/// Owned by the log's lane.
final class SegmentPreallocator {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentPreallocator.class);
    private static final Tunable MAX_CHUNK_BYTES = new Tunable("SegmentPreallocator.MAX_CHUNK_BYTES", 1 << 20, 512);
    private static final Tunable MIN_CHUNK_BYTES = new Tunable("SegmentPreallocator.MIN_CHUNK_BYTES", 1 << 18, 512);
    /// Preallocation pauses when the average fsync flushes this many bytes. It resumes below half of that.
    static final Tunable LARGE_FSYNC_BYTES = new Tunable("SegmentPreallocator.LARGE_FSYNC_BYTES", 1 << 14, 1);

    private static final int AVERAGED_FSYNCS = 8;
    private static final long PAUSE_AFTER_FAILURE_NANOS = 1_000_000_000;
    /// The zeros to write. They are off-heap, so that the kernel reads them without a copy.
    private static final MemorySegment ZEROS =
            Arena.global().allocate(MAX_CHUNK_BYTES.standard()).asReadOnly();

    private final StorageContext context;
    private final Segments segments;
    private final int aheadBytes;
    private final Consumer<IOException> failed;
    private final int minChunkBytes;

    private long frontier;
    /// How far ahead of the log the zeros should reach. After a pause it grows back with the bytes written, because
    /// filling `aheadBytes` at once would slow down the small fsyncs that follow every burst.
    private long distanceBytes;
    /// A moving average of recent fsync sizes.
    private double fsyncedBytes;

    private boolean isPaused;
    private long fsyncedSegment = -1;
    private long retryAtNanos = Long.MIN_VALUE;
    /// True if a preallocation failure has been logged since the last success.
    private boolean isReported;

    SegmentPreallocator(StorageContext context, Segments segments, int aheadBytes, Consumer<IOException> failed) {
        minChunkBytes = context.tuned(MIN_CHUNK_BYTES);
        this.context = context;
        this.segments = segments;
        this.aheadBytes = aheadBytes;
        this.failed = failed;
        distanceBytes = aheadBytes;
    }

    /// Restarts preallocation at `position`.
    void restartAt(long position) {
        frontier = position;
        fsyncedSegment = -1;
    }

    /// Returns the position up to which the log can be written without allocating disk space.
    long frontier() {
        return frontier;
    }

    /// Returns the number of zeros that extend a write of `[from, to)` to the end of a preallocated page that it
    /// enters. That page may have been evicted, and the kernel would read it before writing only a part of it.
    long paddingBytes(Segment segment, long from, long to) {
        long pageEnd = SectorSalvage.pageEnd(to - segment.start());
        if (pageEnd == SectorSalvage.pageEnd(from - segment.start())) return 0;
        return Math.clamp(Math.min(segment.start() + pageEnd, frontier), to, segment.end()) - to;
    }

    /// Records how many bytes the fsync that has just started will flush. `bytes` is 0 if no fsync has started.
    void fsynced(long bytes) {
        if (bytes == 0) return;
        fsyncedBytes += (bytes - fsyncedBytes) / AVERAGED_FSYNCS;
        isPaused = (isPaused ? 2 * fsyncedBytes : fsyncedBytes) >= context.tuned(LARGE_FSYNC_BYTES);
    }

    /// Preallocates space in proportion to a write of `bytes` that ended at `writtenEnd`. Throws only if the fsync
    /// of the directory fails.
    void follow(long writtenEnd, long bytes) throws IOException {
        frontier = Math.max(frontier, writtenEnd);
        distanceBytes = Math.min(aheadBytes, isPaused ? minChunkBytes : distanceBytes + bytes);
        if (isPaused) return;
        long missing = writtenEnd + distanceBytes - frontier;
        if (missing <= 0 || (missing < minChunkBytes && missing < aheadBytes)) return;
        if (context.clock().nanos() < retryAtNanos) return;
        if (segments.at(frontier).isEmpty() && !createSegment()) return;
        long share = Math.max(2 * bytes, minChunkBytes);
        try {
            var segment = fill(Math.min(Math.min(missing, share), context.tuned(MAX_CHUNK_BYTES)));
            if (segment.start() >= writtenEnd) fsyncOnceHalfFilled(segment);
        } catch (IOException e) {
            failedToFill(e);
        }
    }

    /// Returns true if the log can grow to `end` on a disk that is completely full. An earlier process may have
    /// preallocated the space, which only a write of zeros reveals, and its failure does no harm.
    boolean claim(long end) throws IOException {
        // Where other files still fit, the zeros could take their space.
        if (aheadBytes == 0 || context.disk().hasRoom(DiskPurpose.METADATA, 0)) return false;
        while (frontier < end) {
            if (segments.at(frontier).isEmpty() && !createSegment()) return false;
            var segment = segments.at(frontier).orElseThrow();
            long bytes = Math.min(Math.min(end, segment.end()) - frontier, ZEROS.byteSize());
            try {
                segment.write(frontier, ZEROS.asSlice(0, bytes));
            } catch (IOException e) {
                failedToFill(e);
                return false;
            }
            frontier += bytes;
        }
        return true;
    }

    private void fsyncOnceHalfFilled(Segment segment) throws IOException {
        boolean early = frontier - segment.start() < aheadBytes / 2;
        if (early || fsyncedSegment == segment.start()) return;
        fsyncedSegment = segment.start();
        segment.file().fsync(context.lane(), Fsynced.then(() -> {}, why -> {
            if (!segment.isRetired()) failed.accept(why);
        }));
    }

    /// Writes up to `bytes` zeros at the end of the preallocated space, within one segment, and returns that
    /// segment.
    private Segment fill(long bytes) throws IOException {
        var segment = segments.at(frontier).orElseThrow();
        long room = Math.min(bytes, segment.end() - frontier);
        // Retention writes a file before it deletes segments, so zeros must not take the last free blocks.
        if (!context.disk().hasRoom(DiskPurpose.LOG, room)) throw new IOException("the disk is full");
        segment.write(frontier, ZEROS.asSlice(0, room));
        frontier += room;
        isReported = false;
        return segment;
    }

    /// Creates the segment at the end of the preallocated space. Returns false if the file cannot be created now.
    private boolean createSegment() throws IOException {
        context.meter().add(StorageMetric.SEGMENTS_CREATED, 1);
        long start = segments.startOf(frontier);
        try {
            segments.createFile(start);
        } catch (IOException e) {
            failedToFill(e);
            return false;
        }
        segments.addCreated(start);
        return true;
    }

    private void failedToFill(IOException why) {
        context.meter().add(StorageMetric.FILLS_FAILED, 1);
        if (!isReported)
            LOG.warn("cannot preallocate log space, will retry later frontier={} why={}", frontier, why.toString());
        isReported = true;
        retryAtNanos = context.clock().nanos() + PAUSE_AFTER_FAILURE_NANOS;
    }
}
