// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.Disk.DiskFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.zip.CRC32C;

/// Writes the data of a run, or a part of it, in order and in pieces, so that it is never in memory as a whole.
final class RunWriter {
    static final int PIECE_BYTES = 1 << 16;

    private final DiskFile file;
    private final long begin;
    private final MemorySegment piece;
    private final CRC32C checksum = new CRC32C();

    private final CRC32C tableChecksum = new CRC32C();
    private long tablePosition = RunFile.HEADER_BYTES;
    private long position;
    private int filled;

    /// Creates a writer for data that starts at `position` in the file.
    RunWriter(DiskFile file, long position) {
        this(file, position, PIECE_BYTES);
    }

    private RunWriter(DiskFile file, long position, int pieceBytes) {
        this.file = file;
        this.begin = position;
        this.position = position;
        this.piece = MemorySegment.ofArray(new byte[pieceBytes]);
    }

    /// Returns a writer for the part of the data that starts at `offset`, with a buffer of `pieceBytes`. After all
    /// parts are written, all data must go through `readBack`.
    RunWriter part(long offset, int pieceBytes) {
        return new RunWriter(file, begin + offset, pieceBytes);
    }

    /// Reads back the next `bytes` (at most `PIECE_BYTES`) of data written through `part`, and adds them to the
    /// checksum.
    void readBack(int bytes) throws IOException {
        assert filled == 0 : "reading back would overwrite " + filled + " buffered bytes";
        var read = piece.asSlice(0, bytes);
        file.read(position, read);
        checksum.update(read.asByteBuffer());
        position += bytes;
    }

    /// Returns zeroed space for the next `bytes` of data, at most the buffer size. The caller must fill it before
    /// the next call.
    MemorySegment next(int bytes) throws IOException {
        return room(bytes).fill((byte) 0);
    }

    /// Appends the first `count` elements of `words`, which must fit into the buffer.
    void put(long[] words, int count) throws IOException {
        MemorySegment.copy(words, 0, room(count * Long.BYTES), RunFile.LONG, 0, count);
    }

    /// Appends `count` elements of `numbers`, starting at `from`. They must fit into the buffer.
    void put(int[] numbers, int from, int count) throws IOException {
        MemorySegment.copy(numbers, from, room(count * Integer.BYTES), RunFile.INT, 0, count);
    }

    private MemorySegment room(int bytes) throws IOException {
        assert bytes <= piece.byteSize() : bytes + " bytes exceed the buffer of " + piece.byteSize();
        if (filled + bytes > piece.byteSize()) write();
        filled += bytes;
        return piece.asSlice(filled - bytes, bytes);
    }

    private void write() throws IOException {
        var bytes = piece.asSlice(0, filled);
        checksum.update(bytes.asByteBuffer());
        file.write(position, bytes);
        position += filled;
        filled = 0;
    }

    /// Writes the rest and returns the checksum of all data.
    int end() throws IOException {
        write();
        return (int) checksum.getValue();
    }

    /// Writes the next part of the table, which lies between the header and the data.
    void putTable(MemorySegment part) throws IOException {
        tableChecksum.update(part.asByteBuffer());
        file.write(tablePosition, part);
        tablePosition += part.byteSize();
    }

    /// Writes the rest of the table and returns the checksum of all of it.
    int endTable(MemorySegment rest) throws IOException {
        putTable(rest);
        assert tablePosition == begin : "the table ends at " + tablePosition + ", not " + begin;
        return (int) tableChecksum.getValue();
    }
}
