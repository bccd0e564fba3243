// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.CachedReads;
import io.trijet.environment.Disk;
import io.trijet.environment.Disk.DiskFile;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Collects bytes whose size grows with the broker's state, without holding them on the heap: beyond a MiB they move
/// to a file that has no name and is never fsynced. Owned by one lane.
public final class Spool implements AutoCloseable {
    public static final Tunable MAX_HEAP_BYTES = new Tunable("Spool.MAX_HEAP_BYTES", 1 << 20, 64);

    /// The file's temporary name, which is unlinked right after the file is created.
    private static final String NAME = "spool";

    private final Disk disk;
    private final int maxHeapBytes;
    private byte[] heap = new byte[0];
    private @Nullable DiskFile file;
    private long size;

    public Spool(Disk disk, Tuning tuning) {
        maxHeapBytes = tuning.get(MAX_HEAP_BYTES);
        this.disk = disk;
    }

    /// Returns the content of an immutable file. A large file is mapped, but is read once first, so that a disk
    /// error surfaces as an `IOException`.
    public static MemorySegment contentOf(Disk disk, String name, Tuning tuning) throws IOException {
        int maxHeapBytes = tuning.get(MAX_HEAP_BYTES);
        try (var whole = disk.open(name)) {
            long size = whole.size();
            if (size <= maxHeapBytes) return disk.read(name);
            var piece = MemorySegment.ofArray(new byte[maxHeapBytes]);
            // Probe each piece first, so that the attempts to read a cold file do not each copy its cached part.
            if (CachedReads.mode() == CachedReads.Mode.ABORT)
                for (long at = 0; at < size; at += maxHeapBytes) whole.read(at, piece.asSlice(0, 1));
            for (long at = 0; at < size; at += maxHeapBytes)
                whole.read(at, piece.asSlice(0, Math.min(maxHeapBytes, size - at)));
            return whole.map(size, Arena.ofAuto());
        }
    }

    /// Returns the disk space needed to buffer the given number of bytes, which is 0 if they fit on the heap.
    public static long diskBytes(long bytes, Tuning tuning) {
        return bytes <= tuning.get(MAX_HEAP_BYTES) ? 0 : bytes;
    }

    public long size() {
        return size;
    }

    public void append(MemorySegment bytes) throws IOException {
        write(size, bytes);
    }

    /// Writes `bytes` at `position`, which must not exceed `size`.
    public void write(long position, MemorySegment bytes) throws IOException {
        assert position >= 0 && position <= size : "write at " + position + " in a spool of " + size + " bytes";
        long end = position + bytes.byteSize();
        if (file == null && end > maxHeapBytes) moveToFile();
        if (file != null) {
            file.write(position, bytes);
        } else {
            if (end > heap.length) heap = Arrays.copyOf(heap, Math.clamp(2L * heap.length, (int) end, maxHeapBytes));
            MemorySegment.ofArray(heap).asSlice(position).copyFrom(bytes);
        }
        size = Math.max(size, end);
    }

    private void moveToFile() throws IOException {
        // The name exists only after a crash.
        CachedReads.blockingStep(() -> disk.delete(NAME));
        file = disk.create(NAME, 0);
        disk.delete(NAME);
        file.write(0, MemorySegment.ofArray(heap).asSlice(0, size));
        heap = new byte[0];
    }

    /// Returns the spool's content, which stays valid after `close` until `arena` is closed.
    public MemorySegment bytes(Arena arena) throws IOException {
        return file == null ? MemorySegment.ofArray(heap).asSlice(0, size) : file.map(size, arena);
    }

    /// Empties the spool, which can then be reused.
    @Override
    public void close() throws IOException {
        if (file != null) file.close();
        file = null;
        heap = new byte[0];
        size = 0;
    }
}
