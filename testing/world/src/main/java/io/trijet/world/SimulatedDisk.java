// SPDX-License-Identifier: Apache-2.0
package io.trijet.world;

import io.trijet.environment.Disk;
import io.trijet.environment.DiskPurpose;
import io.trijet.environment.Lane;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// A simulated disk: fsynced data survives, the rest may not.
///
/// Every file has an image in the page cache and one on the medium, per 512-byte sector. `kill` ends the process (kill
/// -9) and keeps the page cache. `losePower` cuts the machine's power: the seed decides for each sector and each file
/// name that was not fsynced whether it survives. Both close all open files; the next process uses the same disk.
/// `faults` makes calls fail; `rot` and `truncate` corrupt stored bytes. Also works without a lane: a call then only
/// takes time.
public final class SimulatedDisk implements Disk {
    private final SimulatedMedium medium;
    private final String path;
    private final NameTable table = new NameTable();
    private final TreeMap<String, SimulatedDisk> subdirectories = new TreeMap<>();
    private long lockedBy = -1;
    private boolean isLockedByOther;

    /// A change to a directory. Replacing a file counts as a rename.
    public enum NameChange {
        CREATE,
        RENAME,
        DELETE
    }

    public SimulatedDisk(World world) {
        this(world, "disk");
    }

    /// Creates an empty disk. Its random numbers derive from `name` and the world's seed.
    public SimulatedDisk(World world, String name) {
        this(new SimulatedMedium(world, name), "");
    }

    private SimulatedDisk(SimulatedMedium medium, String path) {
        this.medium = medium;
        this.path = path;
        medium.add(table);
    }

    @Override
    public DiskFile create(String name, long size) throws IOException {
        check(name);
        boolean dies = medium.changeName(NameChange.CREATE, path + name, 0);
        if (dies && medium.random().nextBoolean()) throw medium.die("create " + path + name);
        if (exists(name)) throw new IOException(path + name + " exists");
        var file = new FileImage();
        file.resize(size);
        table.put(name, file);
        if (dies) throw medium.die("create " + path + name);
        return new OpenFile(medium, path + name, file);
    }

    @Override
    public DiskFile open(String name) throws IOException {
        check(name);
        medium.touch(path + name);
        medium.pageCache().lookUp("open", path + name, file(name));
        return new OpenFile(medium, path + name, file(name));
    }

    @Override
    public boolean exists(String name) {
        medium.pageCache().checkName(path + name, table.file(name));
        return table.file(name).isPresent();
    }

    @Override
    public List<String> names() {
        medium.touch(path);
        return table.names();
    }

    @Override
    public void replace(String name, MemorySegment content) throws IOException {
        check(name);
        boolean dies = medium.changeName(NameChange.RENAME, path + name, content.byteSize());
        if (dies && medium.random().nextBoolean()) throw medium.die("replace " + path + name);
        var faults = medium.faults();
        if (faults.failsWrite(path + name) || faults.failsFsync(path + name))
            throw new IOException(path + name + ": Input/output error");
        var file = new FileImage();
        medium.reserve(file, 0, content.byteSize(), path + name);
        medium.awaitFsync();
        file.write(0, content);
        file.endFsync(file.beginFsync());
        table.put(name, file);
        // A process that dies here has renamed the file, but has not fsynced the directory.
        if (!dies) table.fsync(table.changes());
        medium.world().trace(content.toArray(ValueLayout.JAVA_BYTE));
        if (dies) throw medium.die("replace " + path + name);
    }

    @Override
    public MemorySegment read(String name) throws IOException {
        medium.touch(path + name);
        var file = file(name);
        medium.pageCache().read(path + name, file, 0, file.length());
        if (medium.faults().failsRead(path + name) || !file.canRead(0, file.length()))
            throw new IOException(path + name + ": Input/output error");
        return MemorySegment.ofArray(file.cachedBytes());
    }

    @Override
    public void rename(String from, String to) throws IOException {
        check(to);
        boolean dies = medium.changeName(NameChange.RENAME, path + to, 0);
        if (dies && medium.random().nextBoolean()) throw medium.die("rename " + path + from);
        file(from);
        if (!dies && medium.faults().failsRename()) throw new IOException(path + to + ": No space left on device");
        table.move(from, to);
        if (dies) throw medium.die("rename " + path + from);
    }

    @Override
    public void delete(String name) {
        boolean dies = table.file(name).isPresent()
                ? medium.changeName(NameChange.DELETE, path + name, 0)
                : medium.change(path + name, 0);
        if (dies && medium.random().nextBoolean()) throw medium.die("delete " + path + name);
        table.file(name).ifPresent(file -> medium.pageCache().lookUp("delete", path + name, file));
        if (exists(name)) table.drop(name);
        if (dies) throw medium.die("delete " + path + name);
    }

    @Override
    public void delete(String name, Lane lane, Runnable deleted, Consumer<IOException> failed) {
        if (medium.changeName(NameChange.DELETE, path + name, 0)) throw medium.die("delete " + path + name);
        long process = medium.process();
        medium.completeAt(medium.pageCache().nextDeletionNanos(), () -> {
            if (process != medium.process()) return;
            if (medium.faults().failsWrite(path + name)) {
                lane.post(() -> failed.accept(new IOException(path + name + ": Input/output error")));
            } else {
                if (exists(name)) table.drop(name);
                lane.post(deleted);
            }
        });
    }

    @Override
    public void fsyncNames() throws IOException {
        if (medium.change(path, 0)) throw medium.die("force names of " + path);
        medium.awaitFsync();
        if (medium.faults().failsFsync(path)) throw new IOException(path + ": Input/output error");
        table.fsync(table.changes());
    }

    @Override
    public void fsyncNames(Lane lane, Fsynced fsynced) {
        if (medium.change(path, 0)) throw medium.die("force names of " + path);
        boolean fails = medium.faults().failsFsync(path);
        long changes = table.changes();
        medium.completeAt(medium.fsyncEndNanos(), () -> {
            if (fails) {
                lane.post(() -> fsynced.failed(new IOException(path + ": Input/output error")));
            } else {
                table.fsync(changes);
                lane.post(fsynced::done);
            }
        });
    }

    /// Takes no time and cannot fail.
    @Override
    public void fsyncTree(int depth) {
        table.fsync(table.changes());
        if (depth > 0) for (var below : subdirectories.values()) below.fsyncTree(depth - 1);
    }

    @Override
    public boolean hasDirectory(String name) {
        return directories().contains(name);
    }

    @Override
    public SimulatedDisk directory(String name) {
        check(name);
        medium.touch(path + name);
        return subdirectories.computeIfAbsent(name, _ -> new SimulatedDisk(medium, path + name + "/"));
    }

    @Override
    public long totalBytes() throws IOException {
        if (medium.faults().failsMeasurement()) throw new IOException(path + ": Input/output error");
        return capacity();
    }

    /// Returns the size of the disk, whatever its faults.
    public long capacity() {
        return medium.capacity();
    }

    @Override
    public long usableBytes() {
        return medium.usableBytes();
    }

    @Override
    public long reserveBytes() {
        return DiskPurpose.DEFAULT_RESERVE_BYTES;
    }

    @Override
    public boolean writesInPlace() {
        return medium.writesInPlace();
    }

    @Override
    public boolean lock(String name, String holder) {
        medium.touch(path + name);
        if (isLockedByOther || lockedBy == medium.process()) return false;
        lockedBy = medium.process();
        var file = new FileImage();
        file.write(0, MemorySegment.ofArray(holder.getBytes(StandardCharsets.UTF_8)));
        table.put(name, file);
        return true;
    }

    public SimulatedPageCache pageCache() {
        return medium.pageCache();
    }

    /// Returns the faults that tests can turn on.
    public DiskFaults faults() {
        return medium.faults();
    }

    /// Registers a callback that receives the end time of each hang (`DiskFaults.hangUntil`).
    void whenHung(LongConsumer listener) {
        medium.whenHung(listener);
    }

    /// Simulates an unrelated process acquiring or releasing this directory's lock.
    public void lockElsewhere(boolean isLocked) {
        isLockedByOther = isLocked;
    }

    /// Sets the duration of an fsync. One in fifty takes ten times as long, unless both bounds are equal.
    public void fsyncTakes(long minNanos, long maxNanos) {
        medium.fsyncTakes(minNanos, maxNanos);
    }

    /// Makes overwrites need free space too, as on btrfs and ZFS.
    public void copyOnWrite() {
        medium.copiesOnWrite();
    }

    /// Sets the time to read one KiB, from the page cache or the medium. The default is zero.
    public void readTakes(long nanosPerKib) {
        medium.readTakes(nanosPerKib);
    }

    /// Sets the processor time for each KiB that is read or written, which stands for verifying, indexing or copying
    /// it. The default is zero.
    public void workTakes(long nanosPerKib) {
        medium.workTakes(nanosPerKib);
    }

    /// Sets the listener that receives each change to a directory with the file's path, just before it is made.
    public void whenNameChanges(BiConsumer<NameChange, String> listener) {
        medium.whenNameChanges(listener);
    }

    public void capacity(long bytes) {
        medium.capacity(bytes);
    }

    /// Fills the disk with other data until only `bytes` are free.
    public void limitFreeSpace(long bytes) {
        medium.limitFreeSpace(bytes);
    }

    /// Frees the space that `limitFreeSpace` filled with unrelated data.
    public void restoreFreeSpace() {
        medium.restoreFreeSpace();
    }

    /// Simulates the death of the process that uses the disk.
    public void kill() {
        medium.kill();
    }

    /// Simulates a power cut.
    public void losePower() {
        medium.losePower();
    }

    /// Makes the disk usable by the next process after a crash in the middle of a call (`DiskFaults.crashAtCall`).
    public void revive() {
        medium.revive();
    }

    /// Returns the number of mutating calls so far, which is the upper bound when iterating over `crashAtCall`.
    public long calls() {
        return medium.calls();
    }

    /// Returns the paths of the process's open files, as they were when opened.
    public List<String> openPaths() {
        return List.copyOf(medium.openPaths());
    }

    /// Returns the number of sectors lost in power cuts.
    public long lostSectors() {
        return medium.lostSectors();
    }

    /// Returns the number of file creations, renames and deletions undone by power cuts.
    public long lostNames() {
        return medium.lostNames();
    }

    /// Flips one bit of a file, on the medium and in the cache.
    public void rot(String name, long position, int bit) {
        present(name).rot(position, bit);
    }

    /// Simulates a lost write by zeroing one sector of a file.
    public void zeroSector(String name, long position) {
        present(name).zeroSector(position);
    }

    /// Makes a sector of a file unreadable until it is written as a whole.
    public void makeUnreadable(String name, long position) {
        present(name).makeUnreadable(position);
    }

    /// Returns whether a sector of the file was made unreadable and has not been rewritten since.
    public boolean hasUnreadableSector(String name) {
        var file = present(name);
        return !file.canRead(0, file.length());
    }

    /// Simulates a misdirected write by copying one sector of a file over another.
    public void misplace(String name, long from, long to) {
        present(name).misplace(from, to);
    }

    /// Truncates a file on the medium and in the cache.
    public void truncate(String name, long size) {
        present(name).truncate(size);
    }

    /// Returns the file's content as a process would read it.
    public byte[] bytes(String name) {
        return present(name).cachedBytes();
    }

    /// Returns the file's content on the medium, or an empty array if its directory entry is not durable.
    public byte[] durableBytes(String name) {
        return table.durableFile(name).map(FileImage::durableBytes).orElseGet(() -> new byte[0]);
    }

    /// Returns whether a file exists at the relative path. Unlike `exists`, this takes no time, and works after a
    /// crash.
    public boolean holds(String file) {
        int slash = file.indexOf('/');
        if (slash < 0) return table.file(file).isPresent();
        var below = subdirectories.get(file.substring(0, slash));
        return below != null && below.holds(file.substring(slash + 1));
    }

    /// Returns this directory, followed by all its descendants.
    public List<SimulatedDisk> tree() {
        List<SimulatedDisk> all = new ArrayList<>(List.of(this));
        for (var directory : subdirectories.values()) all.addAll(directory.tree());
        return all;
    }

    /// Returns the names of the direct subdirectories.
    public List<String> directories() {
        return List.copyOf(subdirectories.keySet());
    }

    private FileImage present(String name) {
        return table.file(name).orElseThrow(() -> new IllegalArgumentException("no file " + path + name));
    }

    private FileImage file(String name) throws IOException {
        medium.pageCache().checkName(path + name, table.file(name));
        return table.file(name).orElseThrow(() -> new FileNotFoundException(path + name));
    }

    private static void check(String name) {
        if (name.isEmpty() || name.contains("/") || name.startsWith("."))
            throw new IllegalArgumentException("not a plain file name: '" + name + "'");
    }
}
