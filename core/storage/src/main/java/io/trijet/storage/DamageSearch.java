// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Disk;
import io.trijet.storage.record.RecordFault;
import io.trijet.storage.record.RecordLayout;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Finds damage below the durable mark during recovery. Blocks.
///
/// It reads only the last segment, and the segments that are missing or were noted as suspect; the scrubber reads the
/// rest later. The search for a suspect begins one segment earlier, because only the record chain shows whether its
/// first record belongs to this log.
final class DamageSearch {
    /// The first corrupt record that was found. The records that were read before it are intact, up to `good`.
    record FirstDamage(LogPoint good, String why) {}

    private final StorageContext context;
    private final Disk disk;
    private final long segmentBytes;
    private final LogHistory history;
    private final LogPoint until;
    /// The start positions of the segments to read.
    private final NavigableSet<Long> selected = new TreeSet<>();

    /// Selects the segments below the durable mark `until` that must be read.
    DamageSearch(
            StorageContext context,
            Disk disk,
            StorageConfig config,
            LogHistory history,
            LogPoint until,
            RecoveryNotes notes)
            throws IOException {
        this.context = context;
        this.disk = disk;
        this.history = history;
        this.until = until;
        segmentBytes = config.segmentBytes();
        long start = history.base().position();
        if (until.position() < start)
            throw new IOException("the durable mark " + until + " is below the log's start " + history.base());
        if (until.position() == start) return;
        select(until.position());
        notes.suspects().forEach(this::suspect);
        var present = new HashSet<>(SegmentFiles.starts(disk));
        var repair = notes.repairing().orElse(new RecoveryNotes.UnfinishedRepair(0, 0));
        for (long at = startOf(start); at < until.position(); at += segmentBytes) {
            boolean isInRepair = at < repair.until() && repair.from() < at + segmentBytes;
            if (config.verifyAll() || isInRepair || !present.contains(at)) suspect(at);
        }
    }

    /// Selects the segment of `position` and its predecessor. Returns true if the predecessor is new.
    private boolean suspect(long position) {
        select(position);
        return select(position - segmentBytes);
    }

    private boolean select(long position) {
        return selected.add(startOf(Math.clamp(position, history.base().position(), until.position() - 1)));
    }

    private long startOf(long position) {
        return position - position % segmentBytes;
    }

    Optional<FirstDamage> first() throws IOException {
        var found = firstAfter(history.base());
        boolean needsPredecessor =
                found.isPresent() && suspect(found.get().good().position());
        return needsPredecessor ? firstAfter(history.base()) : found;
    }

    /// Returns the first corrupt record in the selected segments that follows `from`.
    Optional<FirstDamage> firstAfter(LogPoint from) throws IOException {
        var segments = selected.tailSet(startOf(from.position()));
        var progress = progress("verifying the log", segments);
        try (var scan = new RecordScan(new SegmentFiles(disk, segmentBytes), from, context.tuning())) {
            for (long segment : segments) {
                scan.moveTo(entryPoint(segment, scan.point()));
                while (scan.point().position() < Math.min(segment + segmentBytes, until.position())) {
                    var before = scan.point();
                    var fault = scan.stepWithRetry().or(() -> conflictWithMark(scan.point()));
                    if (fault.isPresent())
                        return Optional.of(new FirstDamage(before, fault.get().message()));
                    progress.advance(scan.point().position() - before.position());
                }
            }
            return Optional.empty();
        }
    }

    private Optional<RecordFault> conflictWithMark(LogPoint end) {
        if (end.position() > until.position())
            return Optional.of(new RecordFault("it crosses the durable mark " + until));
        boolean differs = end.position() == until.position() && end.chain() != until.chain();
        return differs
                ? Optional.of(new RecordFault("it does not match the record in the durable mark, " + until))
                : Optional.empty();
    }

    /// Returns the point from which to read `segment`, if the log has been read up to `reached`. A scan needs the
    /// previous record's checksum, which it takes from the nearest intact record that begins a segment.
    private LogPoint entryPoint(long segment, LogPoint reached) throws IOException {
        if (segment <= reached.position()) return reached;
        var header = MemorySegment.ofArray(new byte[RecordLayout.HEADER_BYTES]);
        try (var files = new SegmentFiles(disk, segmentBytes);
                var scan = new RecordScan(files, reached, context.tuning())) {
            for (long at = segment; at > reached.position(); at -= segmentBytes) {
                files.salvage(at, header);
                var point = new LogPoint(history.termBefore(at), at, RecordLayout.previous(header, 0));
                scan.moveTo(point);
                if (scan.stepWithRetry().isEmpty()) return point;
            }
        }
        return reached;
    }

    /// Returns the corrupt ranges that begin at `from` or in the selected segments after it. Returns an empty list
    /// if they cannot be repaired in place because a file is missing or too short, or a range is too large.
    List<CorruptRange> corruptRanges(LogPoint from, int chunkBytes) throws IOException {
        select(from.position());
        var segments = selected.tailSet(startOf(from.position()));
        var progress = progress("locating damage in the log", segments);
        var chunk = MemorySegment.ofArray(new byte[chunkBytes]);
        var found = new ArrayList<CorruptRange>();
        var reached = from;
        try (var files = new SegmentFiles(disk, segmentBytes)) {
            for (long segment : segments) {
                var finder =
                        new CorruptRangeFinder(entryPoint(segment, reached), until, segmentBytes, history::termBefore);
                while (!finder.isDone() && finder.checkedUntil() < segment + segmentBytes) {
                    if (files.available(finder.next()) < finder.room()) return List.of();
                    var piece = chunk.asSlice(0, Math.min(chunkBytes, finder.room()));
                    files.salvage(finder.next(), piece);
                    finder.take(piece);
                    progress.advance(piece.byteSize());
                }
                found.addAll(finder.takeFound());
                reached = finder.checkedPoint();
            }
        }
        return found.stream().allMatch(CorruptRange::isRepairable) ? found : List.of();
    }

    private StartupProgress progress(String step, Set<Long> segments) {
        return new StartupProgress(context.clock(), step, segments.size() * segmentBytes, "bytes");
    }
}
