// SPDX-License-Identifier: Apache-2.0
package io.trijet.world;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.random.RandomGenerator;

/// The content of one simulated file in two versions, in the page cache and on the medium, tracked per 512-byte sector.
///
/// A sector is dirty from its write until an fsync begins. The sectors of an fsync in progress are neither dirty nor
/// durable: they are in its `Snapshot`.
final class FileImage {
    static final int SECTOR = 512;

    private MemorySegment cached = MemorySegment.ofArray(new byte[0]);
    private byte[] durable = new byte[0];
    private long length;
    private long durableLength;
    private int allocatedSectors;
    private final BitSet dirty = new BitSet();
    private final BitSet allocated = new BitSet();
    // Sectors that cannot be read until they are written as a whole.
    private final BitSet unreadable = new BitSet();
    // Sectors that a read must fetch from the medium (`SimulatedPageCache`).
    private final BitSet cold = new BitSet();
    private boolean isMetadataCold;
    // Earlier cache buffers that the file has outgrown, but that memory mappings still refer to.
    private final List<MemorySegment> outgrown = new ArrayList<>();
    private final List<Snapshot> fsyncing = new ArrayList<>();

    private IntConsumer whenResized = _ -> {};

    /// The sectors that an fsync must make durable.
    static final class Snapshot {
        private final long length;
        private final int[] sectors;
        private final byte[] content;

        private Snapshot(long length, int[] sectors, byte[] content) {
            this.length = length;
            this.sectors = sectors;
            this.content = content;
        }
    }

    long length() {
        return length;
    }

    boolean isUnsynced() {
        return !dirty.isEmpty() || !fsyncing.isEmpty() || length != durableLength;
    }

    /// Returns the number of sectors that a write of `[position, position + size)` must allocate.
    int newSectors(long position, long size) {
        int to = sectorOf(position + size + SECTOR - 1);
        int count = 0;
        for (int free = allocated.nextClearBit(sectorOf(position)); free < to; free = allocated.nextClearBit(free + 1))
            count++;
        return count;
    }

    /// Sets the listener that receives each change in the number of allocated sectors.
    void whenResized(IntConsumer listener) {
        whenResized = listener;
    }

    int allocatedSectors() {
        return allocatedSectors;
    }

    /// Returns whether every sector in the range is readable.
    boolean canRead(long position, long size) {
        int bad = unreadable.nextSetBit(sectorOf(position));
        return size == 0 || bad < 0 || bad >= sectorOf(position + size + SECTOR - 1);
    }

    boolean isCold(long position, long size) {
        int first = cold.nextSetBit(sectorOf(position));
        return size > 0 && first >= 0 && first < sectorOf(position + size + SECTOR - 1);
    }

    boolean isMetadataCold() {
        return isMetadataCold;
    }

    /// Marks the clean sectors as uncached, and also the metadata if the whole file is clean.
    void makeCold() {
        makeCold(0, length);
        isMetadataCold = !isUnsynced();
    }

    /// Marks the clean sectors of a range as uncached.
    void makeCold(long position, long size) {
        cold.set(sectorOf(position), sectorOf(position + size + SECTOR - 1));
        cold.andNot(dirty);
        for (var snapshot : fsyncing) for (int sector : snapshot.sectors) cold.clear(sector);
    }

    /// Marks a range and the metadata as cached.
    void makeWarm(long position, long size) {
        cold.clear(sectorOf(position), sectorOf(position + size + SECTOR - 1));
        isMetadataCold = false;
    }

    /// Returns whether the range can be written. A partially written sector must be readable, because it is read
    /// first.
    boolean canWrite(long position, long size) {
        long end = position + size;
        boolean isWholeAtEnd = end % SECTOR == 0 || end >= length;
        return size == 0 || ((position % SECTOR == 0 || canRead(position, 1)) && (isWholeAtEnd || canRead(end - 1, 1)));
    }

    void write(long position, MemorySegment bytes) {
        long size = bytes.byteSize();
        if (size == 0) return;
        unreadable.clear(sectorOf(position), sectorOf(position + size + SECTOR - 1));
        reserve(position + size);
        makeWarm(position, size);
        MemorySegment.copy(bytes, 0, cached, position, size);
        for (var image : outgrown) {
            long shown = Math.min(size, image.byteSize() - position);
            if (shown > 0) MemorySegment.copy(bytes, 0, image, position, shown);
        }
        touch(position, size);
        length = Math.max(length, position + size);
    }

    void read(long position, MemorySegment target) {
        MemorySegment.copy(cached, position, target, 0, target.byteSize());
    }

    /// Truncates the file, or extends it with zeros.
    void resize(long size) {
        reserve(Math.max(size, length));
        if (size < length) {
            var zeros = MemorySegment.ofArray(new byte[Math.toIntExact(length - size)]);
            long old = length;
            write(size, zeros);
            int keep = sectorOf(size + SECTOR - 1);
            allocated.clear(keep, Math.max(keep, sectorOf(old + SECTOR - 1)));
            whenResized.accept(allocated.cardinality() - allocatedSectors);
            allocatedSectors = allocated.cardinality();
        }
        length = size;
    }

    /// Returns a read-only mapping of the page cache, valid until `arena` closes.
    MemorySegment map(long size, Arena arena) {
        if (!cached.isNative()) {
            var paged = Arena.ofAuto().allocate(Math.max(SECTOR, cached.byteSize()), 8);
            MemorySegment.copy(cached, 0, paged, 0, cached.byteSize());
            cached = paged;
        }
        var shown = cached;
        // The closure keeps the pages alive for as long as the arena lives.
        return shown.reinterpret(size, arena, _ -> shown.isMapped()).asReadOnly();
    }

    /// Starts an fsync of the currently dirty sectors.
    Snapshot beginFsync() {
        var sectors = new int[dirty.cardinality()];
        var content = new byte[sectors.length * SECTOR];
        int count = 0;
        int sector = dirty.nextSetBit(0);
        while (sector >= 0) {
            int end = dirty.nextClearBit(sector);
            MemorySegment.copy(
                    cached,
                    ValueLayout.JAVA_BYTE,
                    (long) sector * SECTOR,
                    content,
                    count * SECTOR,
                    (end - sector) * SECTOR);
            while (sector < end) sectors[count++] = sector++;
            sector = dirty.nextSetBit(end);
        }
        dirty.clear();
        var snapshot = new Snapshot(length, sectors, content);
        fsyncing.add(snapshot);
        return snapshot;
    }

    /// Completes an fsync successfully.
    void endFsync(Snapshot snapshot) {
        if (!fsyncing.remove(snapshot)) return;
        for (int i = 0; i < snapshot.sectors.length; i++) persist(snapshot, i);
        durableLength = snapshot.length;
    }

    /// Fails an fsync: some of its sectors reached the medium. The rest are dropped: clean in the cache, but not
    /// durable.
    void failFsync(Snapshot snapshot, RandomGenerator random) {
        if (!fsyncing.remove(snapshot)) return;
        for (int i = 0; i < snapshot.sectors.length; i++) if (random.nextInt(4) == 0) persist(snapshot, i);
    }

    /// Completes every fsync in progress: one that began later and has just completed covers them.
    void endFsyncs() {
        for (var snapshot : List.copyOf(fsyncing)) endFsync(snapshot);
    }

    /// Simulates the kernel's background writeback of the sector at `position`. With `isLost`, the write has no
    /// effect.
    void writeBack(long position, boolean isLost) {
        int sector = sectorOf(position);
        if (!dirty.get(sector) || isFsyncing(sector)) return;
        dirty.clear(sector);
        if (!isLost) persist(sector);
    }

    /// Simulates a power cut: each sector without a completed fsync independently survives or is lost, and so does
    /// the length. Afterwards the cache equals the medium. Returns the number of lost sectors.
    int losePower(RandomGenerator random, double survival) {
        int lost = 0;
        for (var snapshot : fsyncing) {
            for (int i = 0; i < snapshot.sectors.length; i++) {
                if (random.nextDouble() < survival) persist(snapshot, i);
                else lost++;
            }
            if (random.nextDouble() < survival) durableLength = snapshot.length;
        }
        fsyncing.clear();
        for (int sector = dirty.nextSetBit(0); sector >= 0; sector = dirty.nextSetBit(sector + 1)) {
            if (random.nextDouble() < survival) persist(sector);
            else lost++;
        }
        if (random.nextDouble() < survival) durableLength = length;
        reloadFromMedium();
        return lost;
    }

    /// Drops all clean pages from the cache.
    void evictClean() {
        evictClean(0, cached.byteSize());
    }

    /// Drops clean pages from the cache: bytes that a failed fsync dropped show their old content again.
    void evictClean(long position, long size) {
        for (int sector = sectorOf(position); sector < sectorOf(position + size); sector++) {
            if (!dirty.get(sector) && !isFsyncing(sector)) reloadFromMedium(sector);
        }
    }

    /// Simulates bit rot by silently flipping one bit, on the medium and in the cache.
    void rot(long position, int bit) {
        byte flipped = (byte) (cached.get(ValueLayout.JAVA_BYTE, position) ^ (1 << bit));
        change(position, MemorySegment.ofArray(new byte[] {flipped}));
    }

    /// Zeroes the sector at `position`, as if it had never been written.
    void zeroSector(long position) {
        long start = startOf(position);
        change(start, MemorySegment.ofArray(new byte[sizeAt(start)]));
    }

    /// Makes the sector at `position` unreadable, and fills it with garbage for code that reads it anyway.
    void makeUnreadable(long position) {
        long start = startOf(position);
        var garbage = new byte[sizeAt(start)];
        Arrays.fill(garbage, (byte) 0xDB);
        change(start, MemorySegment.ofArray(garbage));
        unreadable.set(sectorOf(start));
    }

    /// Overwrites the sector at `to` with the content of the sector at `from`.
    void misplace(long from, long to) {
        long target = startOf(to);
        int size = Math.min(sizeAt(startOf(from)), sizeAt(target));
        var bytes = cached.asSlice(startOf(from), size).toArray(ValueLayout.JAVA_BYTE);
        change(target, MemorySegment.ofArray(bytes));
    }

    /// Changes bytes within one sector in the cache and, unless the sector is dirty, on the medium.
    private void change(long position, MemorySegment bytes) {
        boolean wasDirty = dirty.get(sectorOf(position));
        write(position, bytes);
        if (!wasDirty) writeBack(position, false);
    }

    private static long startOf(long position) {
        return position - position % SECTOR;
    }

    private int sizeAt(long start) {
        return (int) Math.min(SECTOR, length - start);
    }

    /// Truncates the file durably.
    void truncate(long size) {
        resize(size);
        endFsync(beginFsync());
    }

    byte[] cachedBytes() {
        return cached.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE);
    }

    byte[] durableBytes() {
        return Arrays.copyOf(durable, Math.toIntExact(durableLength));
    }

    private void reloadFromMedium() {
        dirty.clear();
        length = durableLength;
        reserve(length);
        // Mappings die with the process, so a fresh image is enough and a stale mapping shows stale bytes.
        cached = MemorySegment.ofArray(Arrays.copyOf(durable, Math.toIntExact(roundUp(length))));
        cached.asSlice(length).fill((byte) 0);
        outgrown.clear();
    }

    private void reloadFromMedium(int sector) {
        long from = (long) sector * SECTOR;
        if (from + SECTOR <= durable.length)
            MemorySegment.copy(durable, (int) from, cached, ValueLayout.JAVA_BYTE, from, SECTOR);
        else cached.asSlice(from, SECTOR).fill((byte) 0);
    }

    private boolean isFsyncing(int sector) {
        for (var snapshot : fsyncing) if (Arrays.binarySearch(snapshot.sectors, sector) >= 0) return true;
        return false;
    }

    private void persist(Snapshot snapshot, int index) {
        int sector = snapshot.sectors[index];
        reserveDurable(sector);
        System.arraycopy(snapshot.content, index * SECTOR, durable, sector * SECTOR, SECTOR);
    }

    private void persist(int sector) {
        reserveDurable(sector);
        MemorySegment.copy(cached, ValueLayout.JAVA_BYTE, (long) sector * SECTOR, durable, sector * SECTOR, SECTOR);
    }

    private void reserveDurable(int sector) {
        int end = (sector + 1) * SECTOR;
        if (durable.length < end) durable = Arrays.copyOf(durable, Math.max(end, Math.toIntExact(cached.byteSize())));
    }

    private void touch(long position, long size) {
        int from = sectorOf(position);
        int to = sectorOf(position + size + SECTOR - 1);
        dirty.set(from, to);
        int added = newSectors(position, size);
        if (added == 0) return;
        allocatedSectors += added;
        allocated.set(from, to);
        whenResized.accept(added);
    }

    private void reserve(long size) {
        if (size <= cached.byteSize()) return;
        long capacity = roundUp(length == 0 ? size : Math.max(size, length + length / 2));
        var larger = cached.isNative()
                ? Arena.ofAuto().allocate(capacity, 8)
                : MemorySegment.ofArray(new byte[Math.toIntExact(capacity)]);
        MemorySegment.copy(cached, 0, larger, 0, cached.byteSize());
        if (cached.isNative()) outgrown.add(cached);
        cached = larger;
    }

    private static long roundUp(long size) {
        return (size + SECTOR - 1) / SECTOR * SECTOR;
    }

    private static int sectorOf(long position) {
        return Math.toIntExact(position / SECTOR);
    }
}
