// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.record;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/// Layout of a record, the same in memory, on disk and between members. Big-endian and 8-byte aligned.
///
/// ```
///  0        4        8          12     13         16         24       32
///  ├ length ┼─ crc ──┼ previous ┼ kind ┼ reserved ┼ position ┼─ term ─┼ payload … ┼ zeros to 8 bytes ┤
/// ```
///
/// `length` counts header and payload, without the zeros that align the next record. `crc` is a CRC-32C over the whole
/// record except itself, including the alignment zeros. `previous` is the crc of the preceding record, or for the first
/// record of a log the chain's initial value (`LogIdentity`). A record therefore proves its position and its
/// predecessor: stale bytes of a reused file, misdirected writes and remains of a truncated tail do not match.
public final class RecordLayout {
    public static final int HEADER_BYTES = 32;
    public static final int ALIGNMENT = 8;

    static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    static final ValueLayout.OfByte BYTE = ValueLayout.JAVA_BYTE;

    /// The number of header bytes before the checksum field. The checksum covers them and everything from
    /// `AFTER_CRC` on.
    public static final int BEFORE_CRC_BYTES = 4;

    public static final int AFTER_CRC = 8;

    static final int LENGTH = 0;
    static final int CRC = 4;
    static final int PREVIOUS = 8;
    static final int KIND = 12;
    static final int POSITION = 16;
    static final int TERM = 24;
    static final int PAYLOAD = HEADER_BYTES;

    private RecordLayout() {}

    /// Returns the size in the log of a record with the given payload size.
    public static long sizeOf(long payloadBytes) {
        return aligned(HEADER_BYTES + payloadBytes);
    }

    /// Rounds `bytes` up to a multiple of the alignment.
    public static long aligned(long bytes) {
        return (bytes + ALIGNMENT - 1) & -ALIGNMENT;
    }

    /// Returns the unvalidated length field of the record at `offset`: header plus payload, without alignment
    /// padding.
    public static int length(MemorySegment bytes, long offset) {
        return bytes.get(INT, offset + LENGTH);
    }

    /// Returns the checksum in the header of the record at `offset`.
    public static int crc(MemorySegment bytes, long offset) {
        return bytes.get(INT, offset + CRC);
    }

    /// Returns the previous record's checksum, from the header of the record at `offset`.
    public static int previous(MemorySegment bytes, long offset) {
        return bytes.get(INT, offset + PREVIOUS);
    }

    /// Returns the code of the record's kind.
    public static int kind(MemorySegment bytes, long offset) {
        return bytes.get(BYTE, offset + KIND);
    }

    /// Returns the record's position in the log, from its header.
    public static long position(MemorySegment bytes, long offset) {
        return bytes.get(LONG, offset + POSITION);
    }

    /// Returns the term in which the record was first appended.
    public static long term(MemorySegment bytes, long offset) {
        return bytes.get(LONG, offset + TERM);
    }

    /// Computes a record's checksum without allocating. The caller reuses `scratch` and `buffer`, a view of the
    /// memory that holds the record.
    static int checksum(CRC32C scratch, ByteBuffer buffer, int offset, int size) {
        scratch.reset();
        scratch.update(buffer.limit(offset + BEFORE_CRC_BYTES).position(offset));
        scratch.update(buffer.limit(offset + size).position(offset + AFTER_CRC));
        return (int) scratch.getValue();
    }

    /// Computes the checksum of the record of `size` aligned bytes at `offset`.
    public static int checksum(MemorySegment bytes, long offset, long size) {
        return checksum(new CRC32C(), bytes.asSlice(offset, size).asByteBuffer(), 0, (int) size);
    }
}
