// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Disk;
import io.trijet.environment.Disk.DiskFile;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// The log's segment files, oldest first and without gaps (RocketMQ: `MappedFileQueue`).
///
/// Changed only by the log's lane. Any thread may look up a segment, because the array is replaced and never
/// changed.
final class Segments {
    /// The maximum number of open files. It is exceeded only for files that are being written or fsynced.
    static final Tunable MAX_OPEN = new Tunable("Segments.MAX_OPEN", 64, 1);

    private final Disk disk;
    private final long segmentBytes;
    private final int maxOpen;

    private volatile Segment[] all = {};
    /// Segments with open files, in the order in which they were opened.
    private final ArrayDeque<Segment> open = new ArrayDeque<>();

    Segments(Disk disk, long segmentBytes, Tuning tuning) {
        maxOpen = tuning.get(MAX_OPEN);
        this.disk = disk;
        this.segmentBytes = segmentBytes;
    }

    /// Returns the first position of the segment that holds `position`.
    long startOf(long position) {
        return position - position % segmentBytes;
    }

    long segmentBytes() {
        return segmentBytes;
    }

    /// Returns the segment that holds `position`, if there is one.
    Optional<Segment> at(long position) {
        var now = all;
        if (now.length == 0 || position < now[0].start()) return Optional.empty();
        long index = (position - now[0].start()) / segmentBytes;
        return index < now.length ? Optional.of(now[(int) index]) : Optional.empty();
    }

    List<Segment> list() {
        return List.of(all);
    }

    /// Opens the existing file that begins at `start`; it is durable up to `fsynced`.
    Segment open(long start, long fsynced) throws IOException {
        return add(new Segment(start, segmentBytes, this::openFile, fsynced));
    }

    /// Creates the next file, filled with zeros. Its name is durable on return, its size after its first fsync.
    Segment create(long start) throws IOException {
        createFile(start);
        return addCreated(start);
    }

    /// Creates the segment's file. This first step of `create` may be retried after a failure.
    void createFile(long start) throws IOException {
        // A file of this name is left from a failed attempt and was never part of the log.
        disk.delete(Segment.name(start));
        disk.create(Segment.name(start), segmentBytes).close();
    }

    /// Fsyncs the directory and adds the new segment. A failure of this second step of `create` must stop the log,
    /// like any failed fsync.
    Segment addCreated(long start) throws IOException {
        disk.fsyncNames();
        return add(new Segment(start, segmentBytes, this::openFile, start));
    }

    /// Opens the segment's file. If too many files are open, closes those of other segments that are full and
    /// fsynced.
    private DiskFile openFile(Segment segment) throws IOException {
        var file = disk.open(segment.name());
        for (int left = open.size(); left > 0 && open.size() >= maxOpen; left--) {
            var oldest = open.removeFirst();
            if (oldest.isSettled()) oldest.closeFile();
            else open.addLast(oldest);
        }
        open.addLast(segment);
        return file;
    }

    private Segment add(Segment segment) {
        assert segment.start() % segmentBytes == 0 : segment.name() + " is not aligned to " + segmentBytes;
        assert all.length == 0 || all[all.length - 1].end() == segment.start() : "gap before " + segment.name();
        var next = Arrays.copyOf(all, all.length + 1);
        next[all.length] = segment;
        all = next;
        return segment;
    }

    /// Deletes the segments that end at or below `position`, oldest first. Returns the number deleted.
    int deleteBelow(long position) throws IOException {
        int count = 0;
        while (all.length > 0 && all[0].end() <= position) {
            var oldest = all[0];
            all = Arrays.copyOfRange(all, 1, all.length);
            delete(oldest);
            count++;
        }
        if (count > 0) disk.fsyncNames();
        return count;
    }

    /// Deletes the segments that begin at or above `position`, newest first, so that a crash leaves no gap.
    void deleteFrom(long position) throws IOException {
        boolean changed = false;
        while (all.length > 0 && all[all.length - 1].start() >= position) {
            var newest = all[all.length - 1];
            all = Arrays.copyOf(all, all.length - 1);
            delete(newest);
            changed = true;
        }
        if (changed) disk.fsyncNames();
    }

    private void delete(Segment segment) throws IOException {
        disk.delete(segment.name());
        open.remove(segment);
        segment.retire();
    }

    void close() {
        var now = all;
        all = new Segment[0];
        open.clear();
        for (var segment : now) segment.retire();
    }
}
