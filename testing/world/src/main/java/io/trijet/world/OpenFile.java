// SPDX-License-Identifier: Apache-2.0
package io.trijet.world;

import io.trijet.environment.Disk.DiskFile;
import io.trijet.environment.Disk.Fsynced;
import io.trijet.environment.Lane;
import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// A simulated file, opened by one process.
final class OpenFile implements DiskFile {
    private final SimulatedMedium medium;
    private final String path;
    private final FileImage file;
    private final long process;
    private long lastFsyncEndNanos;
    private boolean isClosed;

    OpenFile(SimulatedMedium medium, String path, FileImage file) {
        this.medium = medium;
        this.path = path;
        this.file = file;
        process = medium.process();
        medium.openPaths().add(path);
    }

    @Override
    public long size() throws IOException {
        check();
        return file.length();
    }

    @Override
    public void write(long position, MemorySegment bytes) throws IOException {
        check();
        var faults = medium.faults();
        if (medium.change(path, bytes.byteSize())) {
            file.write(position, prefix(bytes));
            throw medium.die("write " + path);
        }
        if (faults.failsWrite(path)) {
            file.write(position, prefix(bytes));
            throw new IOException(path + ": Input/output error");
        }
        if (!file.canWrite(position, bytes.byteSize()))
            throw new IOException("writing a part of a bad sector of " + path + ": Input/output error");
        medium.reserve(file, position, bytes.byteSize(), path);
        medium.world().trace(bytes.toArray(ValueLayout.JAVA_BYTE));
        medium.pageCache().write(file, position, bytes.byteSize());
        long target = position + faults.misdirection();
        file.write(target, bytes);
        if (faults.losesWrite(path)) {
            for (long at = target; at < target + bytes.byteSize(); at += FileImage.SECTOR) file.writeBack(at, true);
        } else if (bytes.byteSize() > 0 && medium.random().nextInt(8) == 0) {
            file.writeBack(target + medium.random().nextLong(bytes.byteSize()), false);
        }
    }

    @Override
    public void read(long position, MemorySegment target) throws IOException {
        check();
        medium.pageCache().read(path, file, position, target.byteSize());
        medium.read(path, target.byteSize());
        if (medium.faults().failsRead(path)) throw new IOException(path + ": Input/output error");
        if (position + target.byteSize() > file.length())
            throw new EOFException(path + " ends at " + file.length() + ", asked for " + position + " to "
                    + (position + target.byteSize()));
        if (!file.canRead(position, target.byteSize())) throw new IOException(path + ": Input/output error");
        file.read(position, target);
    }

    @Override
    public void fsync() throws IOException {
        check();
        if (medium.change(path, 0)) throw medium.die("force " + path);
        var snapshot = file.beginFsync();
        medium.awaitFsync();
        if (medium.faults().failsFsync(path)) {
            file.failFsync(snapshot, medium.random());
            throw new IOException(path + ": Input/output error");
        }
        file.endFsyncs();
    }

    @Override
    public void fsync(Lane lane, Fsynced fsynced) {
        checkAlive();
        if (medium.change(path, 0)) throw medium.die("force " + path);
        if (isClosed) {
            lane.post(() -> fsynced.failed(new IOException(path + " is closed")));
            return;
        }
        boolean fails = medium.faults().failsFsync(path);
        var snapshot = file.beginFsync();
        lastFsyncEndNanos = Math.max(lastFsyncEndNanos + 1, medium.fsyncEndNanos());
        medium.completeAt(lastFsyncEndNanos, () -> {
            if (fails) {
                file.failFsync(snapshot, medium.random());
                lane.post(() -> fsynced.failed(new IOException(path + ": Input/output error")));
            } else {
                file.endFsync(snapshot);
                lane.post(fsynced::done);
            }
        });
    }

    @Override
    public void releaseCache(long position, MemorySegment window) throws IOException {
        check();
        file.evictClean(position, window.byteSize());
        file.makeCold(position, window.byteSize());
    }

    @Override
    public MemorySegment map(long size, Arena arena) throws IOException {
        check();
        medium.touch(path);
        if (size > file.length()) throw new EOFException(path + " ends at " + file.length() + ", cannot map " + size);
        return file.map(size, arena);
    }

    @Override
    public void close() {
        if (!isClosed && process == medium.process())
            medium.openPaths().remove(medium.openPaths().lastIndexOf(path));
        isClosed = true;
    }

    private void check() throws IOException {
        checkAlive();
        if (isClosed) throw new IOException(path + " is closed");
    }

    private void checkAlive() {
        if (process != medium.process()) throw new NodeDied(path + ", before");
    }

    private MemorySegment prefix(MemorySegment bytes) {
        return bytes.asSlice(0, medium.random().nextLong(bytes.byteSize() + 1));
    }
}
