// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.storage.record.RecordFault;
import io.trijet.storage.record.RecordKind;
import io.trijet.storage.record.RecordLayout;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import java.util.zip.CRC32C;

/// Finds corrupt ranges, including both their ends, in bytes that are passed in chunks of any size.
///
/// Pure: the caller reads the bytes at `next` and passes them to `take`. After a bad record it searches for the next
/// valid record with the correct position: first where the bad record claims to end, then at every 8-byte boundary.
final class CorruptRangeFinder {
    private static final long NOWHERE = -1;

    private final LogPoint until;
    private final long segmentBytes;
    private final LongUnaryOperator termBefore;
    private final List<CorruptRange> found = new ArrayList<>();
    private final CRC32C crc = new CRC32C();

    private LogPoint point;
    private long cursor;
    // The position of the record whose payload is being read; `NOWHERE` between records.
    private long record = NOWHERE;
    private long recordEnd;
    private int stored;
    private int previous;
    private long term;
    // True while searching for a valid record after a corrupt one. The search continues at `searchFrom` if the
    // current candidate is invalid.
    private boolean isSearching;
    private long searchFrom;
    private String why = "";

    /// Creates a finder for the log between two points. `termBefore` returns the term of the record that ends at a
    /// position.
    CorruptRangeFinder(LogPoint from, LogPoint until, long segmentBytes, LongUnaryOperator termBefore) {
        this.point = from;
        this.until = until;
        this.segmentBytes = segmentBytes;
        this.termBefore = termBefore;
        this.cursor = from.position();
    }

    boolean isDone() {
        return cursor >= until.position() && record == NOWHERE;
    }

    /// Returns the position of the next byte to pass to `take`.
    long next() {
        return cursor;
    }

    /// Returns the maximum size of the next chunk. A chunk must not cross a segment boundary.
    long room() {
        return Math.min(segmentEnd(cursor), until.position()) - cursor;
    }

    /// Returns the position below which every record was either verified or reported as corrupt.
    long checkedUntil() {
        return point.position();
    }

    /// Returns the point at `checkedUntil`.
    LogPoint checkedPoint() {
        return point;
    }

    boolean isSearching() {
        return isSearching;
    }

    /// Returns the ranges found since the last call.
    List<CorruptRange> takeFound() {
        var taken = List.copyOf(found);
        found.clear();
        return taken;
    }

    /// Checks a chunk that starts at `next`, consuming as much of it as possible: at least one header's length,
    /// unless less remains in the segment.
    void take(MemorySegment bytes) {
        assert bytes.byteSize() <= room()
                : bytes.byteSize() + " bytes at " + cursor + " exceed the remaining " + room();
        var buffer = bytes.asByteBuffer();
        long start = cursor;
        while (cursor >= start && cursor - start < bytes.byteSize()) {
            int at = (int) (cursor - start);
            if (record != NOWHERE) readPayload(buffer, at);
            else if (bytes.byteSize() - at >= RecordLayout.HEADER_BYTES) header(bytes.asSlice(at), buffer, at);
            else if (room() < RecordLayout.HEADER_BYTES) noRoom();
            else return;
        }
    }

    private void readPayload(ByteBuffer buffer, int at) {
        int size = (int) Math.min(recordEnd - cursor, buffer.capacity() - at);
        crc.update(buffer.limit(at + size).position(at));
        cursor += size;
        buffer.clear();
        if (cursor == recordEnd) endRecord();
    }

    private void header(MemorySegment bytes, ByteBuffer buffer, int at) {
        var fault = headerError(bytes);
        if (fault.isPresent()) {
            if (!isSearching) startSearch(fault.get().message(), cursor + RecordLayout.ALIGNMENT);
            else tryNext();
            return;
        }
        record = cursor;
        recordEnd = cursor + RecordLayout.aligned(RecordLayout.length(bytes, 0));
        stored = RecordLayout.crc(bytes, 0);
        previous = RecordLayout.previous(bytes, 0);
        term = RecordLayout.term(bytes, 0);
        crc.reset();
        crc.update(buffer.limit(at + RecordLayout.BEFORE_CRC_BYTES).position(at));
        crc.update(buffer.limit(at + RecordLayout.HEADER_BYTES).position(at + RecordLayout.AFTER_CRC));
        buffer.clear();
        cursor += RecordLayout.HEADER_BYTES;
        if (cursor == recordEnd) endRecord();
    }

    private Optional<RecordFault> headerError(MemorySegment bytes) {
        int length = RecordLayout.length(bytes, 0);
        if (length < RecordLayout.HEADER_BYTES) return Optional.of(RecordFault.tooShort(length));
        long claimed = RecordLayout.position(bytes, 0);
        if (claimed != cursor) return Optional.of(RecordFault.wrongPosition(claimed));
        int kind = RecordLayout.kind(bytes, 0);
        if (RecordKind.of(kind).isEmpty()) return Optional.of(RecordFault.unknownKind(kind));
        long end = cursor + RecordLayout.aligned(length);
        if (end > until.position()) return Optional.of(new RecordFault("it crosses the durable mark " + until));
        long left = segmentEnd(cursor) - end;
        boolean fits = left == 0 || left >= RecordLayout.HEADER_BYTES;
        return fits
                ? Optional.empty()
                : Optional.of(new RecordFault("length " + length + " leaves " + left + " bytes of its segment"));
    }

    private void endRecord() {
        long began = record;
        record = NOWHERE;
        var fault = recordError();
        if (fault.isEmpty()) {
            if (isSearching) reportRange(new LogPoint(termBefore.applyAsLong(began), began, previous));
            point = new LogPoint(term, recordEnd, stored);
        } else if (isSearching) {
            tryNext();
        } else {
            startSearch(fault.get().message(), began + RecordLayout.ALIGNMENT);
            cursor = recordEnd;
            if (recordEnd == until.position()) reportRange(until);
        }
    }

    private Optional<RecordFault> recordError() {
        int computed = (int) crc.getValue();
        if (computed != stored) return Optional.of(RecordFault.wrongChecksum(stored, computed));
        if (recordEnd == until.position() && stored != until.chain())
            return Optional.of(new RecordFault("it does not match the record in the durable mark, " + until));
        if (isSearching) return Optional.empty();
        if (previous != point.chain()) return Optional.of(RecordFault.wrongChain(previous, point.chain()));
        return term < point.term() ? Optional.of(RecordFault.lowerTerm(term, point.term())) : Optional.empty();
    }

    private void startSearch(String fault, long from) {
        isSearching = true;
        why = fault;
        searchFrom = from;
        cursor = from;
    }

    /// Rejects the current candidate and moves to the next 8-byte boundary.
    private void tryNext() {
        cursor = searchFrom;
        searchFrom += RecordLayout.ALIGNMENT;
    }

    /// Called when no record fits between the cursor and the end of the segment or of the checked range.
    private void noRoom() {
        if (!isSearching) startSearch("no record fits there", cursor + RecordLayout.ALIGNMENT);
        cursor = Math.min(segmentEnd(cursor), until.position());
        searchFrom = cursor + RecordLayout.ALIGNMENT;
        if (cursor == until.position()) reportRange(until);
    }

    private void reportRange(LogPoint after) {
        found.add(new CorruptRange(
                point, after, "log/" + Segment.name(point.position() - point.position() % segmentBytes), why));
        isSearching = false;
        point = after;
        cursor = Math.max(cursor, after.position());
    }

    private long segmentEnd(long position) {
        return position - position % segmentBytes + segmentBytes;
    }
}
