// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.storage.record.RecordFault;
import io.trijet.storage.record.RecordKind;
import io.trijet.storage.record.RecordLayout;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/// Iterates over the records on a disk and checks each one's length, position, kind, term, chain and checksum.
///
/// Reads ahead in one window and never holds a whole record, so a wrong length costs no memory.
final class RecordScan implements AutoCloseable {
    private static final Tunable WINDOW_BYTES =
            new Tunable("RecordScan.WINDOW_BYTES", 1 << 18, RecordLayout.HEADER_BYTES);

    private final SegmentFiles files;
    private final ByteBuffer buffer;
    private final MemorySegment window;
    private final CRC32C crc = new CRC32C();

    private long windowStart;
    private long windowBytes;
    private LogPoint point;
    private RecordKind kind = RecordKind.PADDING;
    private long recordPosition;

    RecordScan(SegmentFiles files, LogPoint from, Tuning tuning) {
        this.files = files;
        this.point = from;
        this.recordPosition = from.position();
        buffer = ByteBuffer.allocateDirect(tuning.get(WINDOW_BYTES));
        window = MemorySegment.ofBuffer(buffer);
    }

    /// Returns the end of the last valid record.
    LogPoint point() {
        return point;
    }

    /// Returns the kind of the current record.
    RecordKind kind() {
        return kind;
    }

    /// Returns the position of the current record.
    long recordPosition() {
        return recordPosition;
    }

    /// Advances past the record at `point`. If the record is invalid, returns the reason without advancing.
    Optional<RecordFault> step() throws UnknownRecordException {
        long position = point.position();
        try {
            return examine(position);
        } catch (UnknownRecordException e) {
            throw e;
        } catch (IOException e) {
            return Optional.of(new RecordFault("it cannot be read: " + e));
        }
    }

    /// Advances like `step`, but retries once, so that a transient read error does not cause a truncation.
    Optional<RecordFault> stepWithRetry() throws UnknownRecordException {
        return step().isEmpty() ? Optional.empty() : step();
    }

    /// Continues the scan with the record that follows `from`.
    void moveTo(LogPoint from) {
        point = from;
    }

    private Optional<RecordFault> examine(long position) throws IOException {
        long available = files.available(position);
        if (available < RecordLayout.HEADER_BYTES)
            return Optional.of(new RecordFault(files.exists(position) ? "the file ends there" : "the file is missing"));
        var header = window(position, RecordLayout.HEADER_BYTES);
        int length = RecordLayout.length(header, 0);
        long size = RecordLayout.aligned(length);
        var fault = headerError(header, position, size);
        if (fault.isPresent()) return fault;
        if (size > available) return Optional.of(new RecordFault("the file ends inside the record"));
        int stored = RecordLayout.crc(header, 0);
        int previous = RecordLayout.previous(header, 0);
        long term = RecordLayout.term(header, 0);
        int code = RecordLayout.kind(header, 0);
        int computed = checksum(position, size);
        if (stored != computed) return Optional.of(RecordFault.wrongChecksum(stored, computed));
        if (previous != point.chain()) return Optional.of(RecordFault.wrongChain(previous, point.chain()));
        if (term < point.term()) return Optional.of(RecordFault.lowerTerm(term, point.term()));
        kind = RecordKind.of(code).orElseThrow(() -> new UnknownRecordException(position, code));
        recordPosition = position;
        point = new LogPoint(term, position + size, stored);
        return Optional.empty();
    }

    private Optional<RecordFault> headerError(MemorySegment header, long position, long size) {
        int length = RecordLayout.length(header, 0);
        if (length < RecordLayout.HEADER_BYTES) return Optional.of(RecordFault.tooShort(length));
        long claimed = RecordLayout.position(header, 0);
        if (claimed != position) return Optional.of(RecordFault.wrongPosition(claimed));
        long left = files.segmentEnd(position) - position - size;
        if (left < 0) return Optional.of(new RecordFault("length " + length + " crosses the segment's end"));
        boolean unusable = left > 0 && left < RecordLayout.HEADER_BYTES;
        return unusable
                ? Optional.of(new RecordFault("length " + length + " leaves " + left + " bytes"))
                : Optional.empty();
    }

    private int checksum(long position, long size) throws IOException {
        crc.reset();
        update(position, RecordLayout.BEFORE_CRC_BYTES);
        for (long at = RecordLayout.AFTER_CRC; at < size; ) {
            long piece = Math.min(size - at, window.byteSize());
            update(position + at, piece);
            at += piece;
        }
        return (int) crc.getValue();
    }

    private void update(long position, long bytes) throws IOException {
        loadUnlessInside(position, bytes);
        int from = (int) (position - windowStart);
        crc.update(buffer.limit(from + (int) bytes).position(from));
    }

    /// Returns the given byte range from the read-ahead window, refilling the window if necessary.
    private MemorySegment window(long position, long bytes) throws IOException {
        loadUnlessInside(position, bytes);
        return window.asSlice(position - windowStart, bytes);
    }

    private void loadUnlessInside(long position, long bytes) throws IOException {
        boolean inside = position >= windowStart && position + bytes <= windowStart + windowBytes;
        if (!inside) load(position, bytes);
    }

    private void load(long position, long bytes) throws IOException {
        long ahead = Math.min(window.byteSize(), files.available(position));
        windowBytes = 0;
        try {
            files.read(position, window.asSlice(0, Math.max(ahead, bytes)));
            windowBytes = Math.max(ahead, bytes);
        } catch (IOException e) {
            files.read(position, window.asSlice(0, bytes));
            windowBytes = bytes;
        }
        windowStart = position;
    }

    @Override
    public void close() throws IOException {
        files.close();
    }
}
