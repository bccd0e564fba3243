// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.CachedReads;
import io.trijet.environment.Disk;
import io.trijet.environment.Tuning;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/// A checksummed file that is replaced atomically: after a crash it holds the old value or the new one.
///
/// ```
///  0      4     8        12
///  ├ mark ┼ crc ┼ length ┼ value … ┤
/// ```
public final class StoredValue {
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    private static final int MAGIC = 0x54524A56;
    private static final int MARK = 0;
    private static final int CRC = 4;
    private static final int LENGTH = 8;
    private static final int HEADER_BYTES = 12;

    private final Disk disk;
    private final String name;

    public StoredValue(Disk disk, String name) {
        this.disk = disk;
        this.name = name;
    }

    boolean exists() {
        return disk.exists(name);
    }

    /// Returns the value; empty if none was stored. Throws `IOException` if the file is damaged.
    public Optional<byte[]> read() throws IOException {
        if (!disk.exists(name)) return Optional.empty();
        return Optional.of(valueIn(disk.read(name)).toArray(ValueLayout.JAVA_BYTE));
    }

    /// Reads the value like `read`, but maps it if it is too large for the heap.
    public Optional<MemorySegment> readLarge() throws IOException {
        return disk.exists(name)
                ? Optional.of(valueIn(Spool.contentOf(disk, name, Tuning.STANDARD)))
                : Optional.empty();
    }

    private MemorySegment valueIn(MemorySegment file) throws IOException {
        long size = file.byteSize();
        if (size < HEADER_BYTES || file.get(INT, MARK) != MAGIC) throw bad("it has no header, size " + size);
        long length = file.get(INT, LENGTH);
        if (length != size - HEADER_BYTES)
            throw bad("its header declares " + length + " bytes, but it has " + (size - HEADER_BYTES));
        int stored = file.get(INT, CRC);
        int computed = checksum(file);
        if (stored != computed) throw bad("its checksum does not match");
        return file.asSlice(HEADER_BYTES);
    }

    /// Replaces the value, durable on return.
    public void write(byte[] value) throws IOException {
        write(List.of(MemorySegment.ofArray(value)));
    }

    /// Durably replaces the value with the concatenation of `parts`, which may be too large for the heap.
    public void write(List<MemorySegment> parts) throws IOException {
        var header = MemorySegment.ofArray(new byte[HEADER_BYTES]);
        header.set(INT, MARK, MAGIC);
        header.set(
                INT,
                LENGTH,
                Math.toIntExact(
                        parts.stream().mapToLong(MemorySegment::byteSize).sum()));
        try (var file = new Spool(disk, Tuning.STANDARD);
                var arena = Arena.ofConfined()) {
            file.append(header);
            for (var part : parts) file.append(part);
            header.set(INT, CRC, checksum(file.bytes(arena)));
            file.write(0, header);
            disk.replace(name, file.bytes(arena));
        }
    }

    /// Returns the content of a file that holds `value`.
    static MemorySegment encode(byte[] value) {
        var file = MemorySegment.ofArray(new byte[HEADER_BYTES + value.length]);
        file.set(INT, MARK, MAGIC);
        file.set(INT, LENGTH, value.length);
        file.asSlice(HEADER_BYTES).copyFrom(MemorySegment.ofArray(value));
        file.set(INT, CRC, checksum(file));
        return file;
    }

    /// Removes the value, durable on return.
    public void clear() throws IOException {
        CachedReads.blockingStep(() -> disk.delete(name));
        disk.fsyncNames();
    }

    private static int checksum(MemorySegment file) {
        var crc = new CRC32C();
        crc.update(file.asSlice(LENGTH).asByteBuffer());
        return (int) crc.getValue();
    }

    private IOException bad(String why) {
        return new IOException("file " + name + " is corrupt: " + why);
    }
}
