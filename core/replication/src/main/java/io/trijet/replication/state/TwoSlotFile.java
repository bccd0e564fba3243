// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.state;

import io.trijet.environment.Disk;
import io.trijet.environment.Disk.DiskFile;
import io.trijet.environment.DiskPurpose;
import io.trijet.environment.Lane;
import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/// A small, frequently updated value in a file, which may be slightly stale after a power failure. Owned by one lane.
///
/// Two slots on separate sectors are written alternately, so that a torn write leaves the previous value intact.
///
/// ```
///  0          8
///  ├ sequence ┼ value … ┼ crc ┤        the second slot at `distance`
/// ```
public final class TwoSlotFile implements Closeable {
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    private static final int VALUE = 8;

    private final Disk disk;
    private final DiskFile file;
    private final int valueBytes;
    private final long distance;
    private final MemorySegment slot;
    private Optional<MemorySegment> initialValue = Optional.empty();
    private long sequence;
    private boolean isFsyncing;

    public TwoSlotFile(Disk disk, String name, int valueBytes, int distance) throws IOException {
        this.disk = disk;
        this.valueBytes = valueBytes;
        this.distance = distance;
        slot = MemorySegment.ofArray(new byte[VALUE + valueBytes + Integer.BYTES]);
        assert slot.byteSize() <= distance : slot.byteSize() + " bytes in a slot of " + distance;
        // Write zeros rather than a sparse file, so that both slots stay writable on a full disk.
        if (!disk.exists(name) || !canRead(disk, name))
            disk.replace(name, MemorySegment.ofArray(new byte[2 * distance]));
        file = disk.open(name);
        // A crash between creating the file and fsyncing it may leave it shorter: it then holds no value.
        for (int number = 0; number < 2; number++)
            if (file.size() >= number * this.distance + slot.byteSize()) read(number);
    }

    /// Returns true if the file is readable. An unreadable file can be replaced, because a lost value is equivalent
    /// to a stale one.
    private static boolean canRead(Disk disk, String name) {
        try {
            disk.read(name);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private void read(int number) throws IOException {
        file.read(number * distance, slot);
        boolean isWhole = slot.get(INT, VALUE + valueBytes) == checksum();
        if (!isWhole || slot.get(LONG, 0) <= sequence) return;
        sequence = slot.get(LONG, 0);
        initialValue = Optional.of(
                MemorySegment.ofArray(slot.asSlice(VALUE, valueBytes).toArray(ValueLayout.JAVA_BYTE)));
    }

    /// Returns the value that the file held when it was opened; empty if none was ever written.
    public Optional<MemorySegment> initialValue() {
        return initialValue;
    }

    public boolean isFsyncing() {
        return isFsyncing;
    }

    /// Returns true if no write is in progress, and the disk has room for the next value.
    public boolean isFree() throws IOException {
        return !isFsyncing && hasRoom();
    }

    boolean hasRoom() throws IOException {
        return disk.hasRoom(DiskPurpose.OVERWRITE, 0);
    }

    /// Writes the value without waiting for the fsync. Call only while `isFree` returns true.
    public void write(MemorySegment value, Lane lane, Consumer<IOException> failed) throws IOException {
        assert !isFsyncing : "an fsync of the value is in progress";
        put(value);
        isFsyncing = true;
        file.fsync(lane, Disk.Fsynced.then(() -> isFsyncing = false, failed));
    }

    /// Writes the value: durable on return.
    public void writeDurably(MemorySegment value) throws IOException {
        put(value);
        file.fsync();
    }

    private void put(MemorySegment value) throws IOException {
        sequence++;
        slot.set(LONG, 0, sequence);
        slot.asSlice(VALUE, valueBytes).fill((byte) 0).copyFrom(value);
        slot.set(INT, VALUE + valueBytes, checksum());
        file.write(sequence % 2 * distance, slot);
    }

    private int checksum() {
        var crc = new CRC32C();
        crc.update(slot.asSlice(0, VALUE + valueBytes).asByteBuffer());
        return (int) crc.getValue();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
