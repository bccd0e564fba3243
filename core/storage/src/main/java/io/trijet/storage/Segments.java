// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.CachedReads;
import io.trijet.environment.Disk;
import io.trijet.environment.Disk.DiskFile;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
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
    private final SegmentDeletions deletions;
    private final Segment.Opener opener = this::openFile;

    private volatile Segment[] all = {};
    /// Segments with open files, in the order in which they were opened.
    private final ArrayDeque<Segment> open = new ArrayDeque<>();

    Segments(Disk disk, long segmentBytes, SegmentDeletions deletions, Tuning tuning) {
        maxOpen = tuning.get(MAX_OPEN);
        this.disk = disk;
        this.deletions = deletions;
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
        return from(0);
    }

    /// Returns the segments that end above `position`, in constant time.
    List<Segment> from(long position) {
        var now = all;
        int index = now.length == 0 ? 0 : Math.clamp((position - now[0].start()) / segmentBytes, 0, now.length);
        return Arrays.asList(now).subList(index, now.length);
    }

    /// Adds the existing files that hold the durable range `[from, end)`, without opening them.
    void addExisting(long from, long end) {
        assert all.length == 0 : "the log already has " + all.length + " segments";
        var found = new ArrayList<Segment>();
        for (long at = startOf(from); at < end; at += segmentBytes)
            found.add(new Segment(at, segmentBytes, opener, Math.min(end, at + segmentBytes)));
        all = found.toArray(new Segment[0]);
    }

    /// Creates the next file, filled with zeros. Its name is durable on return, its size after its first fsync.
    Segment create(long start) throws IOException {
        createFile(start);
        return addCreated(start);
    }

    /// Creates the segment's file. This first step of `create` may be retried after a failure.
    void createFile(long start) throws IOException {
        // A file of this name is left from a failed attempt and was never part of the log.
        CachedReads.blockingStep(() -> disk.delete(Segment.name(start)));
        disk.create(Segment.name(start), segmentBytes).close();
    }

    /// Fsyncs the directory and adds the new segment. A failure of this second step of `create` must stop the log,
    /// like any failed fsync.
    Segment addCreated(long start) throws IOException {
        disk.fsyncNames();
        return add(new Segment(start, segmentBytes, opener, start));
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

    /// Removes the segments that end at or below `position`, and returns their number. Their files are deleted in
    /// the background.
    int deleteBelow(long position) {
        var old = all;
        all = from(position).toArray(new Segment[0]);
        int count = old.length - all.length;
        for (int i = 0; i < count; i++) delete(old[i]);
        return count;
    }

    /// Removes the segments that begin at or above `position`. On return their names are durably gone.
    void deleteFrom(long position) throws IOException {
        var removed = from(position + segmentBytes - 1);
        if (removed.isEmpty()) return;
        all = Arrays.copyOf(all, all.length - removed.size());
        removed.forEach(this::delete);
        deletions.freeNamesFrom(position);
    }

    /// Closes the file before its deletion. Otherwise the kernel would free its blocks when the lane closes it.
    private void delete(Segment segment) {
        open.remove(segment);
        segment.retire();
        deletions.add(segment.start());
    }

    void close() {
        var now = all;
        all = new Segment[0];
        open.clear();
        for (var segment : now) segment.retire();
    }
}
