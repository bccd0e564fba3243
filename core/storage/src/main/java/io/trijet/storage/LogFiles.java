// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Tuning;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordLayout;
import java.lang.foreign.MemorySegment;

/// Read access to the durable part of an open log in its files, for the scrubber and repair. Owned by the
/// log's lane.
record LogFiles(Segments segments, LogHistory history, FsyncRounds rounds, MappedReads reads, Tuning tuning) {
    LogPoint base() {
        return history.base();
    }

    /// Returns true if an fsync has been in progress for longer than `nanos`.
    boolean isSlow(long nowNanos, long nanos) {
        return rounds.isSlow(nowNanos, nanos);
    }

    CorruptRangeFinder finderFrom(LogPoint from) {
        return finder(from, rounds.persisted());
    }

    CorruptRangeFinder finder(LogPoint from, LogPoint until) {
        return new CorruptRangeFinder(from, until, segments.segmentBytes(), history::termBefore);
    }

    /// Returns the nearest point before `position` from which a scan for corruption can start. A scan needs the
    /// previous record's checksum, which every record header holds. So this is the start of the nearest segment
    /// whose first record is intact, or else the log's start.
    LogPoint intactPointBefore(long position) {
        for (long at = segments.startOf(position); at > base().position(); at -= segments.segmentBytes()) {
            try {
                if (at < rounds.persisted().position())
                    return new LogPoint(history.termBefore(at), at, reads.chainAt(at));
            } catch (CorruptRecordException _) {
                // The first record of an older segment may be intact.
            }
        }
        return base();
    }

    /// Fills `target` from `position`, within one segment. Unreadable bytes are replaced with pseudo-random ones.
    /// Returns false if the segment was deleted.
    boolean read(long position, MemorySegment target) {
        var segment = segments.at(position);
        if (segment.isEmpty()) return false;
        assert position + target.byteSize() <= segment.get().end()
                : position + " + " + target.byteSize() + " crosses a segment boundary";
        SectorSalvage.read(segment.get()::read, position, target);
        return true;
    }

    /// Returns true if `records` exactly fill a corrupt range. Verifies all checksums, positions and terms, and the
    /// record chain between the range's ends.
    boolean fits(CorruptRange corruptRange, MemorySegment records) {
        if (records.byteSize() != corruptRange.bytes() || records.byteSize() < RecordLayout.HEADER_BYTES) return false;
        var finder = finder(corruptRange.before(), corruptRange.after());
        while (!finder.isDone()) {
            long at = finder.next() - corruptRange.before().position();
            finder.take(records.asSlice(at, Math.min(tuning.get(Scrubber.STEP_BYTES), finder.room())));
        }
        return finder.takeFound().isEmpty();
    }
}
