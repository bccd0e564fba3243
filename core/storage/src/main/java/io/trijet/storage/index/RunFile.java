// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.Disk;
import io.trijet.environment.Disk.DiskFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// One immutable file (run) of an index: the entries for the records in `[from, to)` of the log.
///
/// ```
///  0      4     8          16     24   32            36          40         44
///  ├ mark ┼ crc ┼ sequence ┼ from ┼ to ┼ table bytes ┼ table crc ┼ data crc ┼ table … ┼ data … ┤
/// ```
///
/// The table is verified when the file is opened. Readers verify the data piece by piece; all of it is verified only if
/// the file may never have been fsynced. It is read from the file and not through a memory mapping, where a bad sector
/// would kill the process.
final class RunFile {
    static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    static final int HEADER_BYTES = 44;

    private static final int CRC = 4;
    private static final int SEQUENCE = 8;
    private static final int FROM = 16;
    private static final int TO = 24;
    private static final int TABLE_BYTES = 32;
    private static final int TABLE_CRC = 36;
    private static final int DATA_CRC = 40;
    private static final int PIECE_BYTES = 1 << 16;
    /// The size up to which a table stays in memory. The fixed-size tables of keys and timers fit.
    private static final int SMALL_TABLE_BYTES = 40;

    /// Table format of one kind of index.
    interface Layout {
        /// Returns the size of the data that `table` describes, or a negative value if the table is invalid.
        long dataBytes(MemorySegment table);
    }

    /// The content of a new run (sorted index file).
    interface Content {
        int tableBytes();

        /// Reads what the next call of `write` needs, and writes nothing. After a cold read, the next call
        /// continues where this one stopped.
        default void read(RunWriter out) throws IOException {}

        /// Writes the next chunk of data to `out`. Returns false once all data is written.
        boolean write(RunWriter out) throws IOException;

        /// Returns the part of the file's table of contents that has not been written yet. Called once, after
        /// all data is written.
        MemorySegment table();
    }

    /// An index file's sequence number and range of the log, as stored in its header.
    record Span(long sequence, long from, long to) {}

    private final Span span;
    private final int tableBytes;
    private final long dataBytes;
    private boolean durable;
    private boolean isClosed;
    /// The open file; null while its descriptor is released.
    private @Nullable DiskFile file;

    private @Nullable OpenRuns openRuns;
    private byte @Nullable [] smallTable;

    RunFile(Span span, DiskFile file, int tableBytes, boolean durable) throws IOException {
        this.span = span;
        this.file = file;
        this.tableBytes = tableBytes;
        this.dataBytes = file.size() - HEADER_BYTES - tableBytes;
        this.durable = durable;
    }

    static MemorySegment header(int magic, Span span, int tableBytes, int tableChecksum, int dataChecksum) {
        var header = MemorySegment.ofArray(new byte[HEADER_BYTES]);
        header.set(INT, 0, magic);
        header.set(LONG, SEQUENCE, span.sequence());
        header.set(LONG, FROM, span.from());
        header.set(LONG, TO, span.to());
        header.set(INT, TABLE_BYTES, tableBytes);
        header.set(INT, TABLE_CRC, tableChecksum);
        header.set(INT, DATA_CRC, dataChecksum);
        header.set(INT, CRC, checksum(header.asSlice(SEQUENCE)));
        return header;
    }

    /// Durably replaces this index file with an empty one. This leaves a gap in the index, so the next startup
    /// drops all later files and reindexes the log from here.
    void emptyOnDisk(Disk disk, int magic, MemorySegment emptyTable) throws IOException {
        var empty = new Span(span.sequence(), span.from(), span.from());
        var whole = MemorySegment.ofArray(new byte[Math.toIntExact(HEADER_BYTES + emptyTable.byteSize())]);
        whole.copyFrom(
                header(magic, empty, (int) emptyTable.byteSize(), checksum(emptyTable), checksum(whole.asSlice(0, 0))));
        whole.asSlice(HEADER_BYTES).copyFrom(emptyTable);
        disk.replace(name(), whole);
    }

    /// Opens an existing index file. Returns empty if it is incomplete, unreadable, or has the wrong size.
    ///
    /// Unless `isFsynced` is true, the file may exist only in the page cache, so it is verified, rewritten and
    /// fsynced. An fsync alone is not enough: after a failed fsync, the kernel marks unwritten pages as clean.
    static Optional<RunFile> open(Disk disk, int magic, Layout layout, String name, boolean isFsynced)
            throws IOException {
        var file = disk.open(name);
        try {
            var found = read(file, magic, layout, name);
            if (found.isPresent() && (isFsynced || found.get().rewrite())) return found;
        } catch (IOException _) {
            // An unreadable file counts as corrupt and is rebuilt from the log.
        }
        file.close();
        return Optional.empty();
    }

    private static Optional<RunFile> read(DiskFile file, int magic, Layout layout, String name) throws IOException {
        var header = MemorySegment.ofArray(new byte[HEADER_BYTES]);
        if (file.size() < HEADER_BYTES) return Optional.empty();
        file.read(0, header);
        boolean sound = header.get(INT, 0) == magic && header.get(INT, CRC) == checksum(header.asSlice(SEQUENCE));
        if (!sound || !name.equals(name(header.get(LONG, SEQUENCE)))) return Optional.empty();
        int tableBytes = header.get(INT, TABLE_BYTES);
        if (tableBytes < 0 || file.size() - HEADER_BYTES < tableBytes) return Optional.empty();
        var span = new Span(header.get(LONG, SEQUENCE), header.get(LONG, FROM), header.get(LONG, TO));
        var run = new RunFile(span, file, tableBytes, true);
        return layout.dataBytes(run.table()) == run.dataBytes ? Optional.of(run) : Optional.empty();
    }

    /// Rewrites and fsyncs the whole file. Returns false if the data does not match its checksum.
    private boolean rewrite() throws IOException {
        var open = file();
        var crc = new CRC32C();
        long dataStart = (long) HEADER_BYTES + tableBytes;
        long size = dataStart + dataBytes;
        var buffer = MemorySegment.ofArray(new byte[PIECE_BYTES]);
        for (long at = 0; at < size; ) {
            long end = at < dataStart ? dataStart : size;
            var piece = buffer.asSlice(0, Math.min(PIECE_BYTES, end - at));
            open.read(at, piece);
            open.write(at, piece);
            if (at >= dataStart) crc.update(piece.asByteBuffer());
            at += piece.byteSize();
        }
        open.fsync();
        var stored = MemorySegment.ofArray(new byte[4]);
        open.read(DATA_CRC, stored);
        return (int) crc.getValue() == stored.get(INT, 0);
    }

    /// Reads and verifies the table.
    MemorySegment table() throws DamagedRunException {
        if (smallTable != null) return MemorySegment.ofArray(smallTable);
        var stored = MemorySegment.ofArray(new byte[4]);
        try {
            file().read(TABLE_CRC, stored);
        } catch (IOException e) {
            throw damagedTable(e.toString());
        }
        var table = table(0, tableBytes, stored.get(INT, 0));
        rememberIfSmall(table);
        return table;
    }

    /// Keeps `part` in memory if it is the whole table, and small.
    void rememberIfSmall(MemorySegment part) {
        if (tableBytes <= SMALL_TABLE_BYTES && part.byteSize() == tableBytes)
            smallTable = part.toArray(ValueLayout.JAVA_BYTE);
    }

    int tableBytes() {
        return tableBytes;
    }

    /// Reads a part of the table and verifies it against `expectedChecksum`.
    MemorySegment table(int offset, int bytes, int expectedChecksum) throws DamagedRunException {
        var part = MemorySegment.ofArray(new byte[bytes]);
        try {
            file().read((long) HEADER_BYTES + offset, part);
        } catch (IOException e) {
            throw damagedTable(e.toString());
        }
        if (checksum(part) != expectedChecksum) throw damagedTable("changed");
        return part;
    }

    DamagedRunException damagedTable(String how) {
        return new DamagedRunException(this, "the table of index file " + name() + " is damaged (" + how + ")");
    }

    /// Fills `target` with the data from `offset` on.
    void read(long offset, MemorySegment target) throws IOException {
        if (offset < 0 || offset + target.byteSize() > dataBytes)
            throw new IOException("index file " + name() + " has " + dataBytes
                    + " bytes of data, but the read requested " + offset + " + " + target.byteSize());
        file().read(HEADER_BYTES + tableBytes + offset, target);
    }

    long dataBytes() {
        return dataBytes;
    }

    /// Returns the size of the file on disk.
    long fileBytes() {
        return HEADER_BYTES + tableBytes + dataBytes;
    }

    static String name(long sequence) {
        var digits = Long.toString(sequence);
        return "0".repeat(20 - digits.length()) + digits;
    }

    /// Returns the numbered files in order, without any that another program left in the directory.
    static List<String> namesIn(Disk disk) throws IOException {
        return disk.names().stream().filter(name -> name.matches("[0-9]{20}")).toList();
    }

    static int checksum(MemorySegment bytes) {
        var crc = new CRC32C();
        crc.update(bytes.asByteBuffer());
        return (int) crc.getValue();
    }

    String name() {
        return name(span.sequence());
    }

    long sequence() {
        return span.sequence();
    }

    long from() {
        return span.from();
    }

    long to() {
        return span.to();
    }

    /// Returns the open file, which is valid until another file of the index is used.
    DiskFile file() throws IOException {
        if (isClosed) throw new IOException("index file " + name() + " is closed");
        var open = file != null ? file : Objects.requireNonNull(openRuns).reopen(this);
        file = open;
        if (openRuns != null) openRuns.used(this);
        return open;
    }

    /// Lets `limit` close and reopen the file from now on. It must have its final name, and no fsync in flight.
    void limitBy(OpenRuns limit) throws IOException {
        openRuns = limit;
        limit.used(this);
    }

    void releaseDescriptor() throws IOException {
        var open = file;
        file = null;
        if (open != null) open.close();
    }

    boolean isDurable() {
        return durable;
    }

    void durable() {
        durable = true;
    }

    /// Returns true once the file is no longer part of its index.
    boolean isClosed() {
        return isClosed;
    }

    void close() throws IOException {
        isClosed = true;
        if (openRuns != null) openRuns.closed(this);
        releaseDescriptor();
    }
}
