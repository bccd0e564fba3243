// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.CachedReads;
import io.trijet.environment.Disk;
import io.trijet.environment.Disk.DiskFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.zip.CRC32C;

/// A small checksummed value that is rewritten in place, so that storing it needs no free space. A member can
/// therefore vote on a full disk.
///
/// Two copies in different pages; one is fsynced before the other is modified. After a crash the value is the old or
/// the new one. If one copy is damaged, the other has the same value.
///
/// ```
///  0      4     8          16       20
///  ├ mark ┼ crc ┼ sequence ┼ length ┼ value … ┤        the second copy at 4096
/// ```
public final class DuplicatedValue {
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    private static final int MAGIC = 0x54524A32;
    private static final int CRC = 4;
    private static final int SEQUENCE = 8;
    private static final int LENGTH = 16;
    private static final int HEADER_BYTES = 20;
    private static final int COPIES = 2;
    private static final int DISTANCE = 4096;
    private static final int FILE_BYTES = COPIES * DISTANCE;

    /// The maximum size of a value, so that a copy fits into one page.
    public static final int MAX_BYTES = DISTANCE - HEADER_BYTES;

    private final Disk disk;
    private final String name;
    private Optional<byte[]> value = Optional.empty();
    private long sequence;
    /// The index of the copy that is overwritten first. It is never the only intact copy.
    private int first;
    private boolean isInPlace;

    private DuplicatedValue(Disk disk, String name) {
        this.disk = disk;
        this.name = name;
    }

    /// Reads the value and stores it again, which also repairs a damaged copy. An earlier process may have exited
    /// before it fsynced the value, and decisions that this process bases on it must still hold after a power
    /// failure.
    ///
    /// Migrates a file written by `StoredValue`. Throws `IOException` if both copies are damaged.
    public static DuplicatedValue open(Disk disk, String name) throws IOException {
        var opened = new DuplicatedValue(disk, name);
        if (disk.exists(name)) CachedReads.blockingStep(opened::load);
        return opened;
    }

    private void load() throws IOException {
        try (var file = disk.open(name)) {
            isInPlace = file.size() == FILE_BYTES;
            if (isInPlace) load(file);
            else value = new StoredValue(disk, name).read();
        }
        if (isInPlace) write(value.orElseThrow());
    }

    private void load(DiskFile file) throws IOException {
        for (int number = 0; number < COPIES; number++) {
            var copy = MemorySegment.ofArray(new byte[DISTANCE]);
            // An unreadable copy counts as a damaged one.
            SectorSalvage.read(file::read, (long) number * DISTANCE, copy);
            if (!isWhole(copy) || copy.get(LONG, SEQUENCE) <= sequence) continue;
            sequence = copy.get(LONG, SEQUENCE);
            value = Optional.of(
                    copy.asSlice(HEADER_BYTES, copy.get(INT, LENGTH)).toArray(ValueLayout.JAVA_BYTE));
            first = 1 - number;
        }
        if (value.isEmpty()) throw new IOException("file " + name + " is damaged: neither of its two copies is intact");
    }

    private static boolean isWhole(MemorySegment copy) {
        int length = copy.get(INT, LENGTH);
        return copy.get(INT, 0) == MAGIC
                && length >= 0
                && length <= MAX_BYTES
                && copy.get(INT, CRC) == checksum(copy, length);
    }

    /// Returns the last stored value; empty if there is none.
    public Optional<byte[]> value() {
        return value;
    }

    /// Replaces the value, durable on return. Only the first write needs free space.
    public void write(byte[] changed) throws IOException {
        if (changed.length > MAX_BYTES)
            throw new IllegalArgumentException(
                    changed.length + " bytes for " + name + " exceed the maximum of " + MAX_BYTES);
        sequence++;
        var copy = encoded(changed);
        if (isInPlace) CachedReads.blockingStep(() -> rewrite(copy));
        else begin(copy);
        value = Optional.of(changed);
    }

    /// Encodes the value as a whole page, because an unreadable page cannot be partially overwritten.
    private MemorySegment encoded(byte[] changed) {
        var copy = MemorySegment.ofArray(new byte[DISTANCE]);
        copy.set(INT, 0, MAGIC);
        copy.set(LONG, SEQUENCE, sequence);
        copy.set(INT, LENGTH, changed.length);
        MemorySegment.copy(changed, 0, copy, ValueLayout.JAVA_BYTE, HEADER_BYTES, changed.length);
        copy.set(INT, CRC, checksum(copy, changed.length));
        return copy;
    }

    private void rewrite(MemorySegment copy) throws IOException {
        try (var file = disk.open(name)) {
            for (int number : new int[] {first, 1 - first}) {
                file.write((long) number * DISTANCE, copy);
                file.fsync();
            }
        }
    }

    private void begin(MemorySegment copy) throws IOException {
        var file = MemorySegment.ofArray(new byte[FILE_BYTES]);
        for (int number = 0; number < COPIES; number++)
            file.asSlice((long) number * DISTANCE).copyFrom(copy);
        disk.replace(name, file);
        isInPlace = true;
    }

    private static int checksum(MemorySegment copy, int length) {
        var crc = new CRC32C();
        crc.update(copy.asSlice(SEQUENCE, HEADER_BYTES - SEQUENCE + length).asByteBuffer());
        return (int) crc.getValue();
    }
}
