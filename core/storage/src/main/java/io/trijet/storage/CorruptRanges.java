// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Disk.Fsynced;
import io.trijet.environment.DiskPurpose;
import io.trijet.environment.Job;
import io.trijet.environment.Job.Next;
import io.trijet.environment.Lane;
import io.trijet.environment.ReadPriority;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The known corrupt ranges, and their repair: records from another member are written in place, fsynced, and read back
/// before the range counts as intact.
///
/// After a restart, unrepaired ranges are scanned again and an interrupted repair is finished. Owned by the log's lane.
final class CorruptRanges {
    private static final Logger LOG = LoggerFactory.getLogger(CorruptRanges.class);

    private final StorageContext context;
    private final RecoveryNotes notes;
    private final LogFiles files;
    private final Consumer<IOException> failed;
    private final ArrayList<CorruptRange> known = new ArrayList<>();
    private List<CorruptRange> published = List.of();
    private boolean isRepairing;

    CorruptRanges(StorageContext context, RecoveryNotes notes, LogFiles files, Consumer<IOException> failed) {
        this.context = context;
        this.notes = notes;
        this.files = files;
        this.failed = failed;
    }

    /// Returns the known corrupt ranges, oldest first.
    List<CorruptRange> known() {
        return published;
    }

    /// Adds a corrupt range. A range that starts below the log's start is ignored: retention deleted it during the
    /// search, and any remainder is found again from the new start.
    void found(CorruptRange corruptRange) {
        boolean isGone = corruptRange.before().position() < files.base().position();
        if (isGone || known.contains(corruptRange)) return;
        known.removeIf(corruptRange::overlaps);
        known.add(corruptRange);
        known.sort(Comparator.comparingLong(one -> one.before().position()));
        publish();
        context.meter().add(StorageMetric.DAMAGED_RANGES_FOUND, 1);
        LOG.error(
                "log damaged file={} position={} until={} why={}",
                corruptRange.file(),
                corruptRange.before().position(),
                corruptRange.after().position(),
                corruptRange.why());
        note(corruptRange.before().position());
    }

    /// Stores a note that makes the next startup verify the segment of `position`.
    void note(long position) {
        store(() -> notes.suspected(files.segments().startOf(position)));
    }

    private interface Change {
        void store() throws IOException;
    }

    private void store(Change change) {
        try {
            change.store();
        } catch (IOException e) {
            failed.accept(e);
        }
    }

    /// Starts to overwrite a corrupt range with `records`. Returns false, without writing, if they are not the
    /// missing records. If another repair is in progress or the disk is full, does nothing and returns true. The
    /// range counts as corrupt until the records are durable and were read back.
    boolean repair(CorruptRange corruptRange, MemorySegment records) throws IOException {
        long neededBytes = context.disk().writesInPlace() ? 0 : records.byteSize();
        if (isRepairing || !context.disk().hasRoom(DiskPurpose.METADATA, neededBytes)) return true;
        if (!known.contains(corruptRange) || !files.fits(corruptRange, records)) return false;
        notes.repairingBegun(new RecoveryNotes.UnfinishedRepair(
                corruptRange.before().position(), corruptRange.after().position()));
        CachedReads.blockingStep(() -> {
            var touched = write(corruptRange, records);
            isRepairing = true;
            new RepairFsyncs(corruptRange, touched.size()).fsync(touched);
        });
        return true;
    }

    private List<Segment> write(CorruptRange corruptRange, MemorySegment records) throws IOException {
        assert records.byteSize() == corruptRange.bytes() : records.byteSize() + " bytes do not fill " + corruptRange;
        var touched = new ArrayList<Segment>();
        long start = corruptRange.before().position();
        for (long at = start; at < corruptRange.after().position(); ) {
            var segment = files.segments().at(at).orElseThrow();
            long bytes = Math.min(corruptRange.after().position(), segment.end()) - at;
            segment.write(at, records.asSlice(at - start, bytes));
            touched.add(segment);
            at += bytes;
        }
        return touched;
    }

    /// Waits for the fsyncs of the files that a repair has written.
    private final class RepairFsyncs implements Fsynced {
        private final CorruptRange corruptRange;
        private final List<OpenSegment> held = new ArrayList<>();
        private final Lane.Timer cleanup = context.lane().whenClosed(this::releaseFiles);
        private int waiting;

        RepairFsyncs(CorruptRange corruptRange, int waiting) {
            this.corruptRange = corruptRange;
            this.waiting = waiting;
        }

        void fsync(List<Segment> touched) throws IOException {
            for (var segment : touched) held.add(segment.hold());
            for (var file : held) file.file().fsync(context.lane(), this);
        }

        private void releaseFiles() {
            held.forEach(OpenSegment::release);
            held.clear();
        }

        @Override
        public void done() {
            assert waiting > 0 : "more fsyncs completed than started for " + corruptRange;
            waiting--;
            if (waiting > 0) return;
            cleanup.cancel();
            releaseFiles();
            store(notes::repairingDone);
            var buffer = MemorySegment.ofArray(new byte[context.tuned(Scrubber.STEP_BYTES)]);
            var finder = files.finder(corruptRange.before(), corruptRange.after());
            Job.in(
                            context.lane(),
                            "checking a repair",
                            ReadPriority.CLIENT,
                            () -> readBack(corruptRange, finder, buffer))
                    .readingAhead(buffer::byteSize)
                    .run();
        }

        @Override
        public void failed(IOException why) {
            cleanup.cancel();
            releaseFiles();
            isRepairing = false;
            // The fsync of a file that retention has deleted meanwhile may fail.
            if (known.contains(corruptRange)) failed.accept(why);
        }
    }

    /// Reads the next chunk of a rewritten range, and ends the repair after the last one.
    private Next readBack(CorruptRange corruptRange, CorruptRangeFinder finder, MemorySegment buffer)
            throws ColdReadException {
        var piece = buffer.asSlice(0, Math.min(buffer.byteSize(), finder.room()));
        boolean isHeld = known.contains(corruptRange) && CachedReads.attempt(() -> files.read(finder.next(), piece));
        if (isHeld) finder.take(piece);
        isRepairing = isHeld && !finder.isDone();
        if (isRepairing) return Next.MORE;
        if (isHeld && finder.takeFound().isEmpty()) repaired(corruptRange);
        return Next.DONE;
    }

    private void repaired(CorruptRange corruptRange) {
        known.remove(corruptRange);
        publish();
        context.meter().add(StorageMetric.DAMAGE_REPAIRED, 1);
        LOG.info(
                "damaged range repaired in place file={} from={} until={}",
                corruptRange.file(),
                corruptRange.before(),
                corruptRange.after());
        if (known.isEmpty()) store(notes::clearSuspect);
    }

    /// Forgets the corrupt ranges that reach above `end`, where the log is truncated. If part of such a range lies
    /// below `end`, the next startup finds it again, because its position is saved on disk.
    void truncateTo(long end) {
        if (known.removeIf(corruptRange -> corruptRange.after().position() > end)) publish();
    }

    /// Forgets the corrupt ranges that start below the log's new start.
    void deleteBelow(long start) {
        if (known.removeIf(corruptRange -> corruptRange.before().position() < start)) publish();
    }

    private void publish() {
        published = List.copyOf(known);
        context.meter().set(StorageMetric.DAMAGED_RANGES, known.size());
    }
}
