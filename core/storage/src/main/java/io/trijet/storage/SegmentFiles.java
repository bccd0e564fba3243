// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Disk;
import io.trijet.environment.Disk.DiskFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the log's bytes by position directly from the files, even if they are missing, short or unreadable. Used for
/// recovery, inspection and copying.
///
/// Keeps one file open at a time.
final class SegmentFiles implements AutoCloseable {
    private static final Pattern NAME = Pattern.compile("[0-9]{20}");

    private final Disk disk;
    private final long segmentBytes;

    private long openStart = -1;
    private long openSize;
    /// The currently open segment file; null if there is none.
    private @Nullable DiskFile open;

    SegmentFiles(Disk disk, long segmentBytes) {
        this.disk = disk;
        this.segmentBytes = segmentBytes;
    }

    /// Returns the start positions of the segment files in a directory, ascending. Ignores other names.
    static List<Long> starts(Disk disk) throws IOException {
        return disk.names().stream()
                .filter(NAME.asMatchPredicate())
                .map(Long::parseLong)
                .sorted()
                .toList();
    }

    long segmentStart(long position) {
        return position - position % segmentBytes;
    }

    long segmentEnd(long position) {
        return segmentStart(position) + segmentBytes;
    }

    boolean exists(long position) {
        return disk.exists(Segment.name(segmentStart(position)));
    }

    /// Returns the number of bytes from `position` to the end of its segment file, or 0 if the file is missing.
    long available(long position) throws IOException {
        boolean isOpen = open != null && openStart == segmentStart(position);
        if (!isOpen && !exists(position)) return 0;
        file(position);
        return Math.max(0, openSize - position % segmentBytes);
    }

    /// Reads bytes that lie within one segment.
    void read(long position, MemorySegment target) throws IOException {
        assert position % segmentBytes + target.byteSize() <= segmentBytes
                : position + " + " + target.byteSize() + " crosses a segment boundary";
        file(position).read(position % segmentBytes, target);
    }

    /// Reads like `read`, but replaces unreadable bytes with pseudo-random ones.
    void salvage(long position, MemorySegment target) {
        SectorSalvage.read(this::read, position, target);
    }

    private DiskFile file(long position) throws IOException {
        long start = segmentStart(position);
        if (open != null && openStart == start) return open;
        close();
        open = disk.open(Segment.name(start));
        openStart = start;
        openSize = Math.min(open.size(), segmentBytes);
        return open;
    }

    @Override
    public void close() throws IOException {
        if (open != null) open.close();
        open = null;
    }
}
