// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import static io.trijet.storage.kept.KeptFile.INT;
import static io.trijet.storage.kept.KeptFile.LONG;

import io.trijet.storage.index.EntryLayout;
import java.lang.foreign.MemorySegment;
import java.util.Optional;

/// The frame of a kept file, which describes its layout.
///
/// ```
///  0      4     8      16   24           32       40        48            52          56          60
///  ├ mark ┼ crc ┼ from ┼ to ┼ data bytes ┼ places ┼ entries ┼ table bytes ┼ table crc ┼ whole crc ┼ keys + 1 ┤
/// ```
///
/// Files without a key index have 0 in that field, and `keys` is then -1. A file whose records are in the archive has
/// the same frames and no data bytes (`KeptArchive`).
record KeptShape(
        long from,
        long to,
        long dataBytes,
        int keys,
        int places,
        int entries,
        int tableBytes,
        int tableCrc,
        int wholeCrc) {
    static final int BYTES = 64;

    private static final int MAGIC = 0x54524A4B;
    private static final int CRC = 4;
    private static final int FROM = 8;
    private static final int TO = 16;
    private static final int DATA_BYTES = 24;
    private static final int PLACES = 32;
    private static final int ENTRIES = 40;
    private static final int TABLE_BYTES = 48;
    private static final int TABLE_CRC = 52;
    private static final int WHOLE_CRC = 56;
    private static final int KEYS = 60;

    boolean hasKeys() {
        return keys >= 0;
    }

    long fileBytes() {
        return tableAt() + 2L * tableBytes + BYTES;
    }

    /// Returns the size of the file without its records, as it is stored locally after archiving.
    long indexFileBytes() {
        return fileBytes() - dataBytes;
    }

    /// Returns the offset at which the index starts in a file that includes its records.
    long keysAt() {
        return BYTES + dataBytes;
    }

    long placesAt() {
        return keysAt() + (hasKeys() ? KeptKeys.bytes(keys) : 0);
    }

    long entriesAt() {
        return placesAt() + (long) places * KeptFile.PLACE_BYTES;
    }

    long tableAt() {
        return entriesAt() + (long) entries * EntryLayout.BYTES;
    }

    MemorySegment encode() {
        var frame = MemorySegment.ofArray(new byte[BYTES]);
        frame.set(INT, 0, MAGIC);
        frame.set(LONG, FROM, from);
        frame.set(LONG, TO, to);
        frame.set(LONG, DATA_BYTES, dataBytes);
        frame.set(LONG, PLACES, places);
        frame.set(LONG, ENTRIES, entries);
        frame.set(INT, TABLE_BYTES, tableBytes);
        frame.set(INT, TABLE_CRC, tableCrc);
        frame.set(INT, WHOLE_CRC, wholeCrc);
        frame.set(INT, KEYS, keys + 1);
        frame.set(INT, CRC, KeptFile.checksum(frame.asSlice(FROM)));
        return frame;
    }

    /// Returns true if `bytes` is a valid file size for this layout, either with the records or, after archiving,
    /// without them.
    boolean fits(long bytes) {
        return fileBytes() == bytes || indexFileBytes() == bytes;
    }

    /// Decodes a file header or trailer. Returns empty if it is corrupt or does not match the file size
    /// `fileBytes`.
    static Optional<KeptShape> decode(MemorySegment frame, long fileBytes) {
        return decode(frame).filter(shape -> shape.fits(fileBytes));
    }

    /// Decodes a file header or trailer. Returns empty if it is corrupt.
    static Optional<KeptShape> decode(MemorySegment frame) {
        boolean isSound = frame.get(INT, 0) == MAGIC && frame.get(INT, CRC) == KeptFile.checksum(frame.asSlice(FROM));
        if (!isSound) return Optional.empty();
        var shape = new KeptShape(
                frame.get(LONG, FROM),
                frame.get(LONG, TO),
                frame.get(LONG, DATA_BYTES),
                frame.get(INT, KEYS) - 1,
                (int) frame.get(LONG, PLACES),
                (int) frame.get(LONG, ENTRIES),
                frame.get(INT, TABLE_BYTES),
                frame.get(INT, TABLE_CRC),
                frame.get(INT, WHOLE_CRC));
        return Optional.of(shape);
    }
}
