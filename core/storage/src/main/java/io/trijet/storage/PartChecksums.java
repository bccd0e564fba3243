// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.storage.record.RecordLayout;
import java.lang.foreign.MemorySegment;
import java.util.zip.CRC32C;

/// The checksums of equal parts of one record, which exist only in memory.
///
/// They are computed from the very bytes with which the record is verified. A part that is read again and matches is
/// therefore as trustworthy as the whole record was. Owned by the log's lane.
final class PartChecksums {
    private static final int MAX_PARTS = 128;
    private static final int MIN_PART_BYTES = 64;

    private final long record;
    private final int length;
    private final int partBytes;
    private final int[] checksums;
    private final CRC32C unfinished = new CRC32C();
    private long addedBytes;

    /// Creates an instance for the record at `record`, whose header states `length`.
    PartChecksums(long record, int length) {
        this.record = record;
        this.length = length;
        partBytes = (int) Math.max(MIN_PART_BYTES, Math.ceilDiv(size(), MAX_PARTS));
        checksums = new int[(int) Math.ceilDiv(size(), partBytes)];
    }

    long record() {
        return record;
    }

    /// Returns the size of the record in the log, header and alignment included.
    long size() {
        return RecordLayout.aligned(length);
    }

    /// Adds the record's next bytes.
    void add(MemorySegment bytes) {
        for (long at = 0; at < bytes.byteSize(); ) {
            long taken = Math.min(bytes.byteSize() - at, partBytes - addedBytes % partBytes);
            unfinished.update(bytes.asSlice(at, taken).asByteBuffer());
            checksums[(int) (addedBytes / partBytes)] = (int) unfinished.getValue();
            at += taken;
            addedBytes += taken;
            if (addedBytes % partBytes == 0) unfinished.reset();
        }
    }

    /// Returns true if the `bytes` at `position` lie in the record's payload.
    boolean hasPayload(long position, int bytes) {
        return position >= record + RecordLayout.HEADER_BYTES && bytes >= 0 && position + bytes <= record + length;
    }

    /// Returns the start of the part that contains `position`.
    long startOf(long position) {
        return position - (position - record) % partBytes;
    }

    /// Returns the first end of a part at or after `position`.
    long endFrom(long position) {
        return record + Math.min(size(), Math.ceilDiv(position - record, partBytes) * partBytes);
    }

    /// Returns true if `parts`, which are whole parts that were read at `start`, are unchanged.
    boolean matches(long start, MemorySegment parts) {
        assert addedBytes == size() : "only " + addedBytes + " of " + size() + " bytes were added";
        var crc = new CRC32C();
        for (long at = 0; at < parts.byteSize(); at += partBytes) {
            crc.reset();
            crc.update(parts.asSlice(at, Math.min(partBytes, parts.byteSize() - at))
                    .asByteBuffer());
            if ((int) crc.getValue() != checksums[(int) ((start + at - record) / partBytes)]) return false;
        }
        return true;
    }
}
