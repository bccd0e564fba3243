// SPDX-License-Identifier: Apache-2.0
package io.trijet.world;

import io.trijet.environment.CachedReads;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;

/// State shared by all directories of one simulated disk: space, speed, faults, and the current process.
final class SimulatedMedium {
    private static final long MICRO = 1_000;
    private static final long DEFAULT_CAPACITY = 1L << 40;
    private static final long BYTES_PER_MICRO = 4_000;

    private final World world;
    private final DiskFaults faults = new DiskFaults(this::stallMoved);
    private final RandomGenerator random;
    private final RandomGenerator latency;
    private final SimulatedPageCache pageCache;
    private final List<NameTable> directories = new ArrayList<>();
    private final List<Pending> pending = new ArrayList<>();
    private long capacity = DEFAULT_CAPACITY;
    private long foreignBytes;
    private boolean copiesOnWrite;
    // The sequence number of the current process. Open files and locks of an earlier process are invalid.
    private long process;
    private final List<String> openPaths = new ArrayList<>();
    private long powerCuts;
    private boolean isDead;
    private LongConsumer whenHung = _ -> {};
    private long calls;
    private long lostSectors;
    private long lostNames;
    private long minFsyncNanos = 50 * MICRO;
    private long maxFsyncNanos = 400 * MICRO;
    private long readNanosPerKib;
    private long workNanosPerKib;
    private BiConsumer<SimulatedDisk.NameChange, String> whenNameChanges = (_, _) -> {};

    /// An fsync, load or deletion in progress.
    private record Pending(long dueNanos, Runnable end) {}

    SimulatedMedium(World world, String name) {
        this.world = world;
        random = world.random("disk " + name);
        latency = world.random("disk latency " + name);
        pageCache = new SimulatedPageCache(this, world.random("cold reads " + name));
    }

    SimulatedPageCache pageCache() {
        return pageCache;
    }

    void forEachFile(Consumer<FileImage> action) {
        for (var directory : directories) directory.files().forEach(action);
    }

    DiskFaults faults() {
        return faults;
    }

    RandomGenerator random() {
        return random;
    }

    World world() {
        return world;
    }

    long process() {
        return process;
    }

    long calls() {
        return calls;
    }

    long lostSectors() {
        return lostSectors;
    }

    long lostNames() {
        return lostNames;
    }

    void add(NameTable directory) {
        directories.add(directory);
    }

    /// Accounts for a read-only call. Throws `NodeDied` if the calling process is dead.
    void touch(String what) {
        if (isDead) throw new NodeDied(what);
        world.spend(MICRO);
    }

    /// Registers a callback that receives the end time of each hang.
    void whenHung(LongConsumer listener) {
        whenHung = listener;
    }

    private void hang() {
        long until = faults.hungUntilNanos();
        if (until <= world.nanos()) return;
        whenHung.accept(until);
        world.spend(until - world.nanos());
    }

    /// Accounts for a mutating call. Returns true if the process must crash in it; the caller then does part of its
    /// work and calls `die`.
    boolean change(String what, long bytes) {
        assert CachedReads.mode() != CachedReads.Mode.ABORT : what + " is changed within an attempt to read";
        touch(what);
        hang();
        calls++;
        world.trace(calls);
        world.spend(MICRO + MICRO * bytes / BYTES_PER_MICRO + bytes * workNanosPerKib / 1024);
        return faults.crashesNow();
    }

    /// Accounts for a call that changes a directory, as `change` does. The listener may make this very call crash.
    boolean changeName(SimulatedDisk.NameChange kind, String path, long bytes) {
        if (!isDead) whenNameChanges.accept(kind, path);
        return change(path, bytes);
    }

    void whenNameChanges(BiConsumer<SimulatedDisk.NameChange, String> listener) {
        whenNameChanges = listener;
    }

    void workTakes(long nanosPerKib) {
        workNanosPerKib = nanosPerKib;
    }

    /// Spends the virtual time needed to read `bytes`.
    void read(String what, long bytes) {
        touch(what);
        world.spend(bytes * (readNanosPerKib + workNanosPerKib) / 1024);
    }

    void readTakes(long nanosPerKib) {
        readNanosPerKib = nanosPerKib;
    }

    NodeDied die(String where) {
        faults.crash();
        isDead = true;
        return new NodeDied(where);
    }

    void revive() {
        isDead = false;
    }

    void fsyncTakes(long minNanos, long maxNanos) {
        minFsyncNanos = minNanos;
        maxFsyncNanos = maxNanos;
    }

    /// Returns the completion time of an fsync that starts now, ignoring stalls.
    long fsyncEndNanos() {
        long took = minFsyncNanos + latency.nextLong(Math.max(1, maxFsyncNanos - minFsyncNanos));
        // One fsync in fifty is slow, as on real disks.
        if (minFsyncNanos < maxFsyncNanos && latency.nextInt(50) == 0) took *= 10;
        return world.nanos() + took + faults.slowerNanos(world.nanos());
    }

    /// Blocks until the fsync completes.
    void awaitFsync() {
        long end = Math.max(fsyncEndNanos(), faults.stalledUntilNanos());
        world.spend(end - world.nanos());
    }

    /// Schedules an asynchronous call's completion for `dueNanos`. A disk stall delays it, and a power cut cancels
    /// it.
    void completeAt(long dueNanos, Runnable end) {
        pending.add(new Pending(dueNanos, end));
        world.at(dueNanos, this::completeDue);
    }

    void capacity(long bytes) {
        capacity = bytes;
    }

    long capacity() {
        return capacity;
    }

    /// Fills the disk with other data until only `bytes` are free.
    void limitFreeSpace(long bytes) {
        foreignBytes = Math.max(0, capacity - ownBytes() - bytes);
    }

    void restoreFreeSpace() {
        foreignBytes = 0;
    }

    /// Returns the mutable list of paths, with one entry per open file.
    List<String> openPaths() {
        return openPaths;
    }

    long usableBytes() {
        return Math.max(0, capacity - foreignBytes - ownBytes());
    }

    void copiesOnWrite() {
        copiesOnWrite = true;
    }

    boolean writesInPlace() {
        return !copiesOnWrite;
    }

    void reserve(FileImage file, long position, long size, String path) throws IOException {
        long needed = copiesOnWrite ? size : (long) file.newSectors(position, size) * FileImage.SECTOR;
        if (needed > 0 && needed > usableBytes()) throw new IOException(path + ": No space left on device");
    }

    /// Simulates the death of the process. Written bytes stay in the page cache; clean pages may be dropped.
    void kill() {
        process++;
        openPaths.clear();
        for (var directory : directories) {
            for (var file : directory.files()) if (random.nextBoolean()) file.evictClean();
        }
    }

    /// Simulates a power cut: each sector and file name that was not fsynced independently survives or is lost.
    void losePower() {
        process++;
        openPaths.clear();
        pending.clear();
        double survival = switch (random.nextInt(4)) {
            case 0 -> 0;
            case 1 -> 1;
            case 2 -> 0.5;
            default -> random.nextDouble();
        };
        boolean keepsOnlyDeletions = faults.keepsOnlyDeletions();
        for (var directory : directories) {
            for (var file : directory.allFiles()) lostSectors += file.losePower(random, survival);
            lostNames += directory.losePower(random, survival, keepsOnlyDeletions);
        }
        pageCache.evictAll();
        powerCuts++;
        world.trace(lostSectors + powerCuts);
    }

    private long ownBytes() {
        long sectors = 0;
        for (var directory : directories) sectors += directory.allocatedSectors();
        return sectors * FileImage.SECTOR;
    }

    private void stallMoved() {
        world.at(faults.stalledUntilNanos(), this::completeDue);
    }

    private void completeDue() {
        if (world.nanos() < faults.stalledUntilNanos()) return;
        List<Pending> ended = new ArrayList<>();
        for (Iterator<Pending> each = pending.iterator(); each.hasNext(); ) {
            var next = each.next();
            if (next.dueNanos <= world.nanos()) {
                ended.add(next);
                each.remove();
            }
        }
        for (var next : ended) next.end.run();
    }
}
