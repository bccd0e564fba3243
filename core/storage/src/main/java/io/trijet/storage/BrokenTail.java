// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static io.trijet.storage.SectorSalvage.SECTOR_BYTES;

import io.trijet.storage.record.RecordKind;
import io.trijet.storage.record.RecordLayout;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// Examines the bytes after the last good record: distinguishes a torn write from damage, and finds how far the log was
/// written. Blocks; for recovery only.
///
/// The log is written over zeros, and a disk writes a sector completely or not at all. A torn write therefore leaves
/// zeros in the bad record, up to the end of a sector. Any other bad record was once complete, and may have been
/// acknowledged.
final class BrokenTail {
    /// The number of consecutive zero bytes after which the rest of a segment is considered unwritten.
    private static final int GAP_BYTES = 1 << 18;

    private final SegmentFiles files;
    private final long from;
    private final MemorySegment sector = MemorySegment.ofArray(new byte[SECTOR_BYTES]);

    /// Creates the tail that starts at `from`, the position of the first invalid record.
    BrokenTail(SegmentFiles files, long from) {
        this.files = files;
        this.from = from;
    }

    /// Returns the position after the last non-zero or unreadable byte, or `from` if there is none.
    long end() throws IOException {
        long end = from;
        for (long start = from; files.available(start) > 0; start = files.segmentEnd(start)) {
            long last = endInSegment(start);
            if (last > start) end = last;
        }
        return end;
    }

    private long endInSegment(long start) throws IOException {
        long stop = start + files.available(start);
        long end = start;
        for (long at = start; at < stop && at - end < GAP_BYTES; at = sectorEnd(at)) {
            long written = writtenBytes(at);
            if (written > 0) end = at + written;
        }
        return end;
    }

    /// Returns true if the invalid record can be explained by writes that never reached the disk.
    boolean isTorn() throws IOException {
        long available = files.available(from);
        if (available < RecordLayout.HEADER_BYTES) return true;
        var header = MemorySegment.ofArray(new byte[RecordLayout.HEADER_BYTES]);
        files.salvage(from, header);
        long length = trustedLength(header);
        if (RecordLayout.aligned(length) > available) return true;
        // The payload of a padding record consists of zeros anyway.
        boolean isPadding = RecordKind.of(RecordLayout.kind(header, 0)).orElse(null) == RecordKind.PADDING;
        long recordEnd = from + (isPadding ? RecordLayout.HEADER_BYTES : length);
        boolean hasHole = false;
        for (long at = from; at < recordEnd; at = sectorEnd(at)) {
            if (!canRead(at) || holdsSuccessor(at, recordEnd, RecordLayout.crc(header, 0))) return false;
            hasHole |= writtenBytes(at) == 0;
        }
        // A process that dies can leave its last write incomplete.
        return hasHole || end() < recordEnd;
    }

    /// Returns the record's length, or the header size if the header is obviously invalid.
    private long trustedLength(MemorySegment header) {
        int length = RecordLayout.length(header, 0);
        boolean isTrusted = RecordLayout.position(header, 0) == from
                && length >= RecordLayout.HEADER_BYTES
                && from + length <= files.segmentEnd(from);
        return isTrusted ? length : RecordLayout.HEADER_BYTES;
    }

    /// Returns true if the sector at position `at` holds the header of the next record, although the invalid record
    /// claims to extend past it. The invalid record's length field is then corrupt, which rules out a torn write.
    private boolean holdsSuccessor(long at, long recordEnd, int crc) throws IOException {
        long size = Math.min(sectorEnd(at) - at + RecordLayout.HEADER_BYTES, files.available(at));
        var bytes = MemorySegment.ofArray(new byte[(int) size]);
        files.salvage(at, bytes);
        long last = Math.min(size - RecordLayout.HEADER_BYTES, recordEnd - at - 1);
        for (long offset = 0; offset <= last; offset += RecordLayout.ALIGNMENT) {
            boolean isHeader = at + offset > from && RecordLayout.position(bytes, offset) == at + offset;
            if (isHeader && RecordLayout.previous(bytes, offset) == crc) return true;
        }
        return false;
    }

    private boolean canRead(long at) {
        return SectorSalvage.readUntilUnreadable(files::read, at, sector.asSlice(0, 1)) == 1;
    }

    /// Returns the number of bytes from `at` to the end of its sector, excluding trailing zeros. Unreadable bytes
    /// count as written.
    private long writtenBytes(long at) throws IOException {
        var part = sector.asSlice(0, Math.min(sectorEnd(at) - at, files.available(at)));
        long count = part.byteSize();
        if (SectorSalvage.readUntilUnreadable(files::read, at, part) < count) return count;
        while (count > 0 && part.get(ValueLayout.JAVA_BYTE, count - 1) == 0) count--;
        return count;
    }

    private static long sectorEnd(long position) {
        return position - position % SECTOR_BYTES + SECTOR_BYTES;
    }
}
