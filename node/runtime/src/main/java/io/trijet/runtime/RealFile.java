// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.trijet.environment.Disk.DiskFile;
import io.trijet.environment.Disk.Fsynced;
import io.trijet.environment.Lane;
import io.trijet.runtime.pagecache.ColdReads;
import io.trijet.runtime.pagecache.SharedChannel;
import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;

/// One open file, as a `DiskFile` on a `FileChannel`.
///
/// A failed fsync is final: every later fsync of this file fails without a system call. Uses fdatasync, which includes
/// the size if that is needed to read the data back.
final class RealFile implements DiskFile, FsyncThread.Syncable {
    private final String name;
    private final SharedChannel file;
    private final ColdReads coldReads;
    private final FsyncThread flusher;
    private final AtomicBoolean broken = new AtomicBoolean();

    RealFile(SharedChannel file, ColdReads coldReads, FsyncThread flusher) {
        this.file = file;
        this.name = file.path().getFileName().toString();
        this.coldReads = coldReads;
        this.flusher = flusher;
    }

    @Override
    public long size() throws IOException {
        return file.channel().size();
    }

    @Override
    public void write(long position, MemorySegment bytes) throws IOException {
        var source = bytes.asByteBuffer();
        while (source.hasRemaining()) file.channel().write(source, position + source.position());
    }

    @Override
    public void read(long position, MemorySegment target) throws IOException {
        if (coldReads.tryRead(file, position, target)) return;
        var buffer = target.asByteBuffer();
        while (buffer.hasRemaining()) {
            int read = file.channel().read(buffer, position + buffer.position());
            if (read < 0) throw endsBefore(position, buffer);
        }
    }

    private EOFException endsBefore(long position, ByteBuffer buffer) {
        return new EOFException("file " + name + " ends before " + (position + buffer.limit()) + ", wanted "
                + buffer.limit() + " bytes at " + position);
    }

    @Override
    public void fsync() throws IOException {
        if (broken.get()) throw new IOException("an earlier fsync of file " + name + " failed");
        try {
            file.channel().force(false);
        } catch (IOException e) {
            broken.set(true);
            throw e;
        }
    }

    @Override
    public void fsync(Lane lane, Fsynced fsynced) {
        flusher.fsync(this, lane, fsynced);
    }

    @Override
    public void releaseCache(long position, MemorySegment window) {
        file.evict(position, window);
    }

    @Override
    public MemorySegment map(long size, Arena arena) throws IOException {
        if (size > file.channel().size()) {
            throw new EOFException("file " + name + " has " + file.channel().size() + " bytes, cannot map " + size);
        }
        return file.map(size, arena);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
