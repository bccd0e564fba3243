// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.CachedReads;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.storage.Log.LogView;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordCheck;
import io.trijet.storage.record.RecordFault;
import io.trijet.storage.record.RecordLayout;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Reads records from the log's segment files. Owned by the log's lane; any thread may close a view.
///
/// Records are first read into memory, where an unreadable sector is an error of that call. In a memory
/// mapping it would kill the process. Mappings serve only long byte ranges that go directly to a socket, right
/// after they were read and checked; if such a page becomes unreadable in between, the kernel reports it as an
/// error of the connection.
///
/// `writtenEnd` is published after the bytes below it are in the file. Every read may be aborted by
/// `CachedReads.attempt`.
final class MappedReads {
    /// The minimum size of a read that is served from the mapping. Smaller messages are copied on their way to a
    /// socket anyway.
    private static final Tunable LENT_FROM_BYTES = new Tunable("MappedReads.LENT_FROM_BYTES", 1 << 13, 1);

    private static final Tunable MAX_PIECE_BYTES =
            new Tunable("MappedReads.MAX_PIECE_BYTES", 1 << 20, RecordLayout.HEADER_BYTES);
    /// The size that no record exceeds, not even padding. A damaged length field could otherwise ask for a buffer
    /// as large as a segment.
    private static final int MAX_PADDING_BYTES = StorageConfig.MAX_RECORD_BYTES + RecordLayout.HEADER_BYTES;

    private static final String UNREADABLE = "the disk cannot read it";
    private static final LogView NOTHING = new View(MemorySegment.ofArray(new byte[0]), () -> {});

    private final Segments segments;
    private final ReadBuffers buffers;
    private final LentViews lent = new LentViews();
    private final VerifiedRecords verified;
    private final int lentFromBytes;
    private final int maxPieceBytes;
    private volatile long writtenEnd;

    MappedReads(Segments segments, long writtenEnd, Tuning tuning) {
        maxPieceBytes = tuning.get(MAX_PIECE_BYTES);
        lentFromBytes = tuning.get(LENT_FROM_BYTES);
        this.segments = segments;
        this.writtenEnd = writtenEnd;
        buffers = new ReadBuffers(tuning);
        verified = new VerifiedRecords(tuning);
    }

    LentViews lent() {
        return lent;
    }

    long writtenEnd() {
        return writtenEnd;
    }

    /// Sets the end of the written bytes. Must be called on the lane.
    void writtenEnd(long position) {
        // Other records will take the place of the truncated ones.
        if (position < writtenEnd) verified.clear();
        writtenEnd = position;
    }

    /// A read-only view of bytes that runs a callback when it is closed.
    private static final class View implements LogView {
        private final MemorySegment bytes;
        private final Runnable whenClosed;
        private final AtomicBoolean closed = new AtomicBoolean();

        View(MemorySegment bytes, Runnable whenClosed) {
            this.bytes = bytes.asReadOnly();
            this.whenClosed = whenClosed;
        }

        @Override
        public MemorySegment bytes() {
            return bytes;
        }

        @Override
        public void close() {
            if (!closed.getAndSet(true)) whenClosed.run();
        }
    }

    LogView view(long position, int maxBytes) throws CorruptRecordException {
        long end = writtenEnd;
        if (position == end) return NOTHING;
        var segment = at(position, end);
        return records(segment, position, Math.min(end, segment.end()) - position, maxBytes);
    }

    /// Reads as many whole records as fit into `maxBytes`, but at least one. Stops before an unreadable record.
    private LogView records(Segment segment, long position, long room, long maxBytes) throws CorruptRecordException {
        long wanted = Math.min(room, Math.max(maxBytes, RecordLayout.HEADER_BYTES));
        var buffer = buffers.take(wanted);
        long readable = fill(buffer, segment, position, wanted);
        boolean hasHeader = readable >= Math.min(wanted, RecordLayout.HEADER_BYTES);
        long whole = hasHeader ? wholeRecords(buffer, room, Math.min(readable, maxBytes)) : Long.MAX_VALUE;
        if (whole <= readable) return new View(buffer.asSlice(0, whole), () -> buffers.release(buffer));
        buffers.release(buffer);
        if (readable < wanted) throw new CorruptRecordException(position, UNREADABLE);
        // The first record exceeds `maxBytes`, so read again with its full size.
        return records(segment, position, room, whole);
    }

    /// Reads up to `bytes` into a pooled buffer, and returns how many were readable. Releases the buffer if the
    /// read is aborted.
    private long fill(MemorySegment buffer, Segment segment, long position, long bytes) {
        try {
            return SectorSalvage.readUntilUnreadable(segment::read, position, buffer.asSlice(0, bytes));
        } catch (RuntimeException aborted) {
            buffers.release(buffer);
            throw aborted;
        }
    }

    /// Returns the total size of the leading whole records that fit into `maxBytes`, or the size of the first
    /// record if even that does not fit. The scan stops at an invalid length field, which the reader of the records
    /// detects later.
    ///
    /// `room` is the number of log bytes available. Only the first `maxBytes` of them, and at least one header,
    /// need to be loaded into `bytes`.
    static long wholeRecords(MemorySegment bytes, long room, long maxBytes) {
        assert bytes.byteSize() >= Math.min(room, maxBytes)
                : "only " + bytes.byteSize() + " of " + Math.min(room, maxBytes) + " bytes are loaded";
        if (room <= maxBytes) return room;
        long end = 0;
        while (end == 0 || end + RecordLayout.HEADER_BYTES <= maxBytes) {
            long left = room - end;
            long size = left < RecordLayout.HEADER_BYTES ? 0 : RecordLayout.aligned(RecordLayout.length(bytes, end));
            boolean impossible = size < RecordLayout.HEADER_BYTES || size > Math.min(left, MAX_PADDING_BYTES);
            if (impossible) return end == 0 ? maxBytes : end;
            if (end + size > maxBytes) return end == 0 ? size : end;
            end += size;
        }
        return end;
    }

    LogView read(long record, long position, int length) throws CorruptRecordException {
        long end = writtenEnd;
        if (record >= end) throw new IllegalArgumentException("record " + record + " past written end " + end);
        var segment = at(record, end);
        var parts = verified.find(record, position, length);
        var fromParts = parts == null ? null : readParts(segment, parts, position, length);
        if (fromParts != null) return fromParts;
        // Usually the record ends with the requested message.
        long likely =
                Math.clamp(RecordLayout.aligned(position + length - record), RecordLayout.HEADER_BYTES, maxPieceBytes);
        var piece = buffers.take(likely);
        try {
            var found = check(segment, record, Math.min(end, segment.end()) - record, piece, likely, length);
            boolean inside = position >= record + RecordLayout.HEADER_BYTES
                    && length >= 0
                    && position + length <= record + found.length();
            if (!inside)
                throw new IllegalArgumentException(
                        "bytes " + position + " + " + length + " are not in the payload of the record at " + record);
            if (isLent(position, length)) return lend(segment, record, position, length);
            var copy = MemorySegment.ofArray(new byte[length]);
            if (found.length() <= piece.byteSize()) copy.copyFrom(piece.asSlice(position - record, length));
            else read(segment, record, position, copy);
            return new View(copy, () -> {});
        } finally {
            buffers.release(piece);
        }
    }

    /// Reads and verifies only the parts of a record that contain the wanted bytes. Returns null if they have
    /// changed, which leaves the verdict to the record's own checksum.
    private @Nullable LogView readParts(Segment segment, PartChecksums parts, long position, int length)
            throws CorruptRecordException {
        long start = parts.startOf(position);
        long bytes = parts.endFrom(position + length) - start;
        var buffer = buffers.take(bytes);
        try {
            var found = buffer.asSlice(0, bytes);
            read(segment, parts.record(), start, found);
            if (!parts.matches(start, found)) return null;
            if (isLent(position, length)) return lend(segment, parts.record(), position, length);
            var copy = MemorySegment.ofArray(new byte[length]);
            return new View(copy.copyFrom(found.asSlice(position - start, length)), () -> {});
        } finally {
            buffers.release(buffer);
        }
    }

    private boolean isLent(long position, int length) {
        return length >= lentFromBytes && lent.mayLend(position);
    }

    private LogView lend(Segment segment, long record, long position, int length) throws CorruptRecordException {
        try {
            var bytes = segment.mapped(position, length);
            var open = segment.hold();
            var endLoan = lent.add(position + length);
            return new View(bytes, () -> {
                endLoan.run();
                open.release();
            });
        } catch (IOException e) {
            throw new CorruptRecordException(record, UNREADABLE + ": " + e);
        }
    }

    LogView peek(long position, int maxBytes) {
        var segment = at(position, writtenEnd);
        long wanted = Math.min(Math.min(writtenEnd, segment.end()) - position, maxBytes);
        var buffer = buffers.take(wanted);
        long readable = fill(buffer, segment, position, wanted);
        return new View(buffer.asSlice(0, readable), () -> buffers.release(buffer));
    }

    /// Verifies the record at `position` and returns its predecessor's checksum from the header.
    int chainAt(long position) throws CorruptRecordException {
        var segment = at(position, writtenEnd);
        long room = Math.min(writtenEnd, segment.end()) - position;
        var piece = buffers.take(RecordLayout.HEADER_BYTES);
        try {
            return check(segment, position, room, piece, RecordLayout.HEADER_BYTES, Long.MAX_VALUE)
                    .previous();
        } finally {
            buffers.release(piece);
        }
    }

    /// The header fields of a verified record.
    private record VerifiedHeader(int length, int previous) {}

    /// Verifies the checksum of the record at `position`, reading it in chunks through `piece`. On return `piece`
    /// holds the last chunk, or the whole record if it fits. `minBytes` is a lower bound on the record's size.
    /// Bytes after the record are not read, because they may be unreadable. The caller needs `wantedBytes` of it.
    private VerifiedHeader check(
            Segment segment, long position, long room, MemorySegment piece, long minBytes, long wantedBytes)
            throws CorruptRecordException {
        long first = Math.min(room, minBytes);
        read(segment, position, position, piece.asSlice(0, first));
        var fault = RecordCheck.header(piece, 0, room, position);
        if (fault.isPresent())
            throw new CorruptRecordException(position, fault.get().message());
        int length = RecordLayout.length(piece, 0);
        int stored = RecordLayout.crc(piece, 0);
        int previous = RecordLayout.previous(piece, 0);
        long size = RecordLayout.aligned(length);
        long read = Math.min(size, piece.byteSize());
        if (read > first) read(segment, position, position + first, piece.asSlice(first, read - first));
        var parts = verified.gainsFromParts(size, wantedBytes) ? new PartChecksums(position, length) : null;
        var crc = new CRC32C();
        crc.update(piece.asSlice(0, RecordLayout.BEFORE_CRC_BYTES).asByteBuffer());
        long from = RecordLayout.AFTER_CRC;
        for (long at = 0; at < size; at += read) {
            if (at > 0) readPiece(segment, position, position + at, size - at, piece);
            crc.update(piece.asSlice(from, Math.min(read, size - at) - from).asByteBuffer());
            if (parts != null) parts.add(piece.asSlice(0, Math.min(read, size - at)));
            from = 0;
        }
        int computed = (int) crc.getValue();
        if (computed != stored)
            throw new CorruptRecordException(
                    position, RecordFault.wrongChecksum(stored, computed).message());
        if (parts != null) verified.add(parts);
        return new VerifiedHeader(length, previous);
    }

    /// Reads as much of a record's last `leftBytes` as fits into `piece`. A cold read loads all of them, because
    /// each repeated attempt verifies the record from its start.
    private static void readPiece(Segment segment, long record, long position, long leftBytes, MemorySegment piece)
            throws CorruptRecordException {
        var target = piece.asSlice(0, Math.min(piece.byteSize(), leftBytes));
        CachedReads.withReadAhead(leftBytes - target.byteSize(), () -> read(segment, record, position, target));
    }

    private static void read(Segment segment, long record, long position, MemorySegment target)
            throws CorruptRecordException {
        try {
            segment.read(position, target);
        } catch (IOException e) {
            throw new CorruptRecordException(record, UNREADABLE + ": " + e);
        }
    }

    private Segment at(long position, long end) {
        var found = position < end ? segments.at(position) : Optional.<Segment>empty();
        return found.orElseThrow(() -> new IllegalArgumentException(
                "position " + position + " is not in the log, which is written up to " + end));
    }
}
