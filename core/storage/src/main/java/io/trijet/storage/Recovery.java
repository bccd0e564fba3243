// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Disk;
import io.trijet.environment.DiskPurpose;
import io.trijet.environment.Tunable;
import io.trijet.storage.DamageSearch.FirstDamage;
import io.trijet.storage.record.RecordLayout;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Recovers the log after a crash. Runs once, before the log is open, and blocks.
///
/// Everything below the durable mark was once on disk, so a bad record there is damage. Above the mark, complete
/// records are kept up to the first bad one, even if good ones follow it, since sectors that were not fsynced survive a
/// power failure independently. Records kept above the mark, and unfinished repairs below it, are rewritten and fsynced
/// before the log is used: after a failed fsync the page cache shows bytes that are not on disk. A bad record above the
/// mark that no torn write explains (`BrokenTail`) is truncated too, and recorded as lost.
final class Recovery {
    private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);
    private static final Tunable CHUNK_BYTES = new Tunable("Recovery.CHUNK_BYTES", 1 << 18, 4096);
    private static final int MIN_ZEROED_BYTES = 1 << 20;

    /// A recovered log: it is durable up to `end`, with zeros after it. `corruptRanges` were left in place.
    record Recovered(Segments segments, LogPoint end, List<CorruptRange> corruptRanges) {}

    private final StorageContext context;
    private final Disk disk;
    private final StorageConfig config;
    private final LogHistory history;
    private final DurableMark mark;
    private final RecoveryNotes notes;
    private final SegmentDeletions deletions;
    private final int chunkBytes;

    Recovery(
            StorageContext context,
            Disk disk,
            StorageConfig config,
            LogHistory history,
            DurableMark mark,
            RecoveryNotes notes,
            SegmentDeletions deletions) {
        // Rounded up to whole pages, which `zeroAfter` relies on.
        chunkBytes = (int) SectorSalvage.pageEnd(context.tuned(CHUNK_BYTES));
        this.context = context;
        this.disk = disk;
        this.config = config;
        this.history = history;
        this.mark = mark;
        this.notes = notes;
        this.deletions = deletions;
    }

    Recovered run(DamagePolicy policy) throws IOException {
        checkNames(disk, config.segmentBytes());
        dropSegmentsBelowTheStart();
        DivergedTails.deleteTemporary(context.disk());
        var search = new DamageSearch(context, disk, config, history, mark.point(), notes);
        var damage = search.first();
        boolean mayRepair =
                policy == DamagePolicy.REPAIR && notes.unrepairable().isEmpty();
        var corruptRanges = damage.isPresent() && mayRepair
                ? search.corruptRanges(damage.get().good(), chunkBytes)
                : List.<CorruptRange>of();
        // Rescan: an empty list of ranges can also mean that the log has become readable again.
        if (damage.isPresent() && corruptRanges.isEmpty())
            damage = search.firstAfter(damage.get().good());
        if (damage.isEmpty()) notes.clearSuspect();
        else if (corruptRanges.isEmpty()) truncateAtDamage(damage.get(), policy);
        history.truncateTo(
                mark.point().position(), files().segmentStart(mark.point().position()));
        var end = walkAboveTheMark();
        noteDamagedTail(end, policy);
        boolean torn = dropSegmentsAfter(end);
        var segments = openSegments(end.position());
        finishRepairing(segments, corruptRanges);
        rewrite(segments, mark.point().position(), end.position());
        torn |= zeroAfter(segments, end.position(), torn);
        if (torn && damage.isEmpty()) context.meter().add(StorageMetric.TORN_TAILS_DROPPED, 1);
        LOG.info("log recovered start={} mark={} end={} torn={}", history.base(), mark.point(), end, torn);
        moveMark(end);
        return new Recovered(segments, end, corruptRanges);
    }

    /// Saves the terms' start positions, and records that the log is fsynced up to `end`. On a full disk, the new
    /// terms are stored in the preallocated `DurableMark` file instead of the history file. If they do not fit
    /// there either, nothing is recorded, and the next startup repeats the recovery.
    private void moveMark(LogPoint end) throws IOException {
        try {
            history.save();
        } catch (IOException e) {
            if (history.fitsOn(context.disk())) throw e;
            LOG.error("cannot store the log's history mark={} why={}", mark.point(), e.toString());
        }
        if (!end.equals(mark.point()) && mark.canMove()) mark.setDurably(end);
    }

    private SegmentFiles files() {
        return new SegmentFiles(disk, config.segmentBytes());
    }

    static void checkNames(Disk disk, long segmentBytes) throws IOException {
        for (long start : SegmentFiles.starts(disk))
            if (start % segmentBytes != 0)
                throw new IOException("file log/" + Segment.name(start) + " is not aligned to the segment size of "
                        + segmentBytes + " bytes: was this directory formatted with a different segment size?");
    }

    /// Deletes the segment files below the log's start. A crash can leave them behind, because retention stores the
    /// new start before it deletes files.
    private void dropSegmentsBelowTheStart() throws IOException {
        var starts = SegmentFiles.starts(disk).stream()
                .filter(start -> start + config.segmentBytes() <= history.base().position())
                .toList();
        // The previous process may have died after it renamed the history file, but before the fsync.
        if (!starts.isEmpty()) context.disk().fsyncNames();
        deletions.deleteNow(starts);
    }

    private void truncateAtDamage(FirstDamage found, DamagePolicy policy) throws IOException {
        var good = found.good();
        var oldMark = mark.point();
        String file = "log/" + Segment.name(files().segmentStart(good.position()));
        context.meter().add(StorageMetric.DAMAGED_RECORDS_FOUND, 1);
        var rejection = new DamagedLogException(file, good.position(), found.why());
        if (policy == DamagePolicy.REFUSE) throw rejection;
        long bytes = oldMark.position() - good.position();
        if (!context.disk().hasRoom(DiskPurpose.RESCUE, 2 * bytes))
            throw new IOException(
                    "not enough disk space to save " + bytes
                            + " damaged bytes in diverged/: free some space outside this directory",
                    rejection);
        LOG.error("log damaged, will be refetched file={} from={} until={} why={}", file, good, oldMark, found.why());
        try (var files = files()) {
            long written = new BrokenTail(files, oldMark.position()).end();
            long wanted = Math.min(written, notes.unrepairable().orElse(Long.MAX_VALUE));
            notes.damaged(new LostRange(good.position(), Math.max(good.position(), wanted)));
            DivergedTails.keep(context, config.diverged(), files, good, oldMark.position());
        }
        mark.setDurably(good);
        zeroHeader(good.position());
        context.meter().add(StorageMetric.DAMAGED_BYTES_CUT, bytes);
        notes.clearSuspect();
    }

    /// Zeroes the header at `position` and the rest of its page, because an unreadable page cannot be partially
    /// overwritten.
    private void zeroHeader(long position) throws IOException {
        try (var files = files()) {
            long available = files.available(position);
            if (available < RecordLayout.HEADER_BYTES) return;
            long bytes = Math.min(available, SectorSalvage.pageEnd(position + RecordLayout.HEADER_BYTES) - position);
            try (var file = disk.open(Segment.name(files.segmentStart(position)))) {
                file.write(position % config.segmentBytes(), MemorySegment.ofArray(new byte[(int) bytes]));
                file.fsync();
            }
        }
    }

    private LogPoint walkAboveTheMark() throws IOException {
        try (var scan = new RecordScan(files(), mark.point(), context.tuning())) {
            while (scan.stepWithRetry().isEmpty()) history.note(scan.point().term(), scan.recordPosition());
            return scan.point();
        }
    }

    /// Handles a log tail that is corrupt rather than torn: marks it as lost, so that it is refetched, and copies
    /// it to `diverged/` if there is space. Without replicas, nothing is marked for refetching.
    ///
    /// The tail may have been acknowledged, because the saved fsync position lags behind the actual fsyncs. If this
    /// replica dropped it silently, it could vote for a leader that lacks acknowledged records.
    private void noteDamagedTail(LogPoint good, DamagePolicy policy) throws IOException {
        try (var files = files()) {
            var tail = new BrokenTail(files, good.position());
            if (tail.isTorn()) return;
            long until = tail.end();
            context.meter().add(StorageMetric.DAMAGED_RECORDS_FOUND, 1);
            LOG.error("log damaged above the durable mark, cut off from={} until={}", good, until);
            try {
                if (policy != DamagePolicy.REFUSE) notes.damaged(new LostRange(good.position(), until));
            } catch (IOException e) {
                throw new IOException("cannot note the log's damage: free some space outside this directory", e);
            }
            if (context.disk().hasRoom(DiskPurpose.RESCUE, 2 * (until - good.position()) + 1))
                DivergedTails.keep(context, config.diverged(), files, good, until);
        }
    }

    /// Deletes the segment files that start at or after `end`. Returns true if any of them held data.
    private boolean dropSegmentsAfter(LogPoint end) throws IOException {
        var starts = SegmentFiles.starts(disk).stream()
                .filter(start -> start >= end.position())
                .toList();
        boolean found;
        try (var files = files()) {
            found = starts.stream().anyMatch(start -> holdsAnything(files, start));
        }
        deletions.deleteNow(starts);
        return found;
    }

    private static boolean holdsAnything(SegmentFiles files, long start) {
        var header = new byte[RecordLayout.HEADER_BYTES];
        try {
            if (files.available(start) < header.length) return false;
            files.read(start, MemorySegment.ofArray(header));
        } catch (IOException e) {
            return true;
        }
        for (byte b : header) if (b != 0) return true;
        return false;
    }

    private Segments openSegments(long end) throws IOException {
        var segments = new Segments(disk, config.segmentBytes(), deletions, context.tuning());
        long start = history.base().position();
        // An empty log that begins within a segment may have no file for it yet.
        if (start == end && !disk.exists(Segment.name(segments.startOf(start)))) return segments;
        for (long at = segments.startOf(mark.point().position()); at < end; at += config.segmentBytes())
            extend(Segment.name(at));
        segments.addExisting(start, end);
        return segments;
    }

    /// Extends a file to the segment size. A new file's size is durable only after its first fsync, so a power
    /// failure may have left it short.
    private void extend(String name) throws IOException {
        try (var file = disk.open(name)) {
            if (file.size() >= config.segmentBytes()) return;
            file.write(config.segmentBytes() - 1, MemorySegment.ofArray(new byte[1]));
            file.fsync();
        }
    }

    /// Rewrites and fsyncs the range of an unfinished repair, except for ranges that are still corrupt.
    private void finishRepairing(Segments segments, List<CorruptRange> corruptRanges) throws IOException {
        var begun = notes.repairing();
        if (begun.isEmpty()) return;
        long at = Math.max(begun.get().from(), history.base().position());
        long until = Math.min(begun.get().until(), mark.point().position());
        for (var corruptRange : corruptRanges) {
            if (corruptRange.after().position() <= at) continue;
            rewrite(segments, at, Math.min(corruptRange.before().position(), until));
            at = Math.max(at, corruptRange.after().position());
        }
        rewrite(segments, at, until);
        notes.repairingDone();
    }

    private void rewrite(Segments segments, long from, long end) throws IOException {
        if (from >= end) return;
        var chunk = MemorySegment.ofArray(new byte[chunkBytes]);
        for (long at = from; at < end; ) {
            var segment = segments.at(at).orElseThrow();
            long stop = Math.min(end, segment.end());
            while (at < stop) {
                var part = chunk.asSlice(0, Math.min(chunkBytes, stop - at));
                segment.read(at, part);
                segment.write(at, part);
                at += part.byteSize();
            }
            segment.file().fsync();
        }
        disk.fsyncNames();
        context.meter().add(StorageMetric.RECOVERED_BYTES, end - from);
    }

    /// Zeroes leftover bytes after the log's end, which would later look like corruption. Returns true if there
    /// were any. After a torn write the whole rest of the segment is checked, otherwise only the part near `end`.
    ///
    /// An unreadable page cannot be partially overwritten, so whole pages are written. If `end` lies in such a
    /// page, zeroing begins at the first unreadable byte.
    private boolean zeroAfter(Segments segments, long end, boolean isTorn) throws IOException {
        var found = segments.at(end);
        if (found.isEmpty()) return false;
        var segment = found.get();
        long near = SectorSalvage.pageEnd(end + Math.max(config.fillAheadBytes(), MIN_ZEROED_BYTES));
        long stop = isTorn ? segment.end() : Math.min(segment.end(), near);
        boolean wiped = false;
        var chunk = MemorySegment.ofArray(new byte[chunkBytes]);
        var zeros = MemorySegment.ofArray(new byte[chunkBytes]);
        long start = segment.start();
        for (long at = start + SectorSalvage.unreadableBefore(segment.file()::read, end - start); at < stop; ) {
            long bytes = Math.min(chunkBytes - at % chunkBytes, stop - at);
            if (!isZero(segment, at, chunk.asSlice(0, bytes), zeros)) {
                segment.write(at, zeros.asSlice(0, bytes));
                wiped = true;
                stop = segment.end();
            }
            at += bytes;
        }
        if (wiped) segment.file().fsync();
        return wiped;
    }

    private static boolean isZero(Segment segment, long position, MemorySegment chunk, MemorySegment zeros) {
        try {
            segment.read(position, chunk);
            return MemorySegment.mismatch(chunk, 0, chunk.byteSize(), zeros, 0, chunk.byteSize()) < 0;
        } catch (IOException e) {
            return false;
        }
    }
}
