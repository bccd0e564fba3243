// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.function.Consumer;

/// The files of one directory.
///
/// A name is a plain file name without separators. Data that was not fsynced may be lost or corrupted by a power
/// failure. That includes file names: they are durable only after `fsyncNames` (POSIX: fsync of the directory).
public interface Disk {
    /// Creates a new file of `size` zero bytes. Fails if the name exists. Neither size nor name is durable
    /// yet.
    DiskFile create(String name, long size) throws IOException;

    /// Opens an existing file for reading and writing.
    DiskFile open(String name) throws IOException;

    boolean exists(String name);

    /// The names of all files, sorted. Directories are not listed.
    List<String> names() throws IOException;

    /// Replaces a small file so that after a crash the reader sees the old content or the new, whole. Durable on
    /// return.
    void replace(String name, MemorySegment content) throws IOException;

    /// The whole content of a small file.
    MemorySegment read(String name) throws IOException;

    /// Renames a file and replaces any file of the new name. Durable after `fsyncNames`.
    void rename(String from, String to) throws IOException;

    /// Deletes a file if it exists. Durable after `fsyncNames`.
    void delete(String name) throws IOException;

    /// Returns when every earlier creation, rename and deletion survives a power cut.
    void fsyncNames() throws IOException;

    /// Asynchronous form of `fsyncNames()`: `fsynced` runs on `lane`.
    void fsyncNames(Lane lane, Fsynced fsynced);

    boolean hasDirectory(String name);

    /// A subdirectory, created (durably) if it is absent.
    Disk directory(String name) throws IOException;

    /// Size of the medium in bytes.
    long totalBytes() throws IOException;

    /// Free space in bytes.
    long usableBytes() throws IOException;

    /// True if existing bytes can be overwritten on a full disk. Copy-on-write file systems (btrfs, ZFS) need free
    /// space even for that.
    boolean writesInPlace();

    /// Locks the directory for this process until the process ends. False if another process holds the lock.
    boolean lock(String name, String holder) throws IOException;

    /// One open file, owned by the code that opened it. Calls from several threads must not overlap, except on
    /// `map`'s result.
    interface DiskFile extends AutoCloseable {
        long size() throws IOException;

        /// Writes all of `bytes` at `position`; the file grows if they reach past its end.
        void write(long position, MemorySegment bytes) throws IOException;

        /// Reads `target.byteSize()` bytes from `position`. Fails if the file ends before.
        void read(long position, MemorySegment target) throws IOException;

        /// Returns when everything written before the call is durable (fsync). After a failure the file's
        /// content is unknown: never retry the fsync and trust the result.
        void fsync() throws IOException;

        /// Asynchronous form of `fsync()`: `fsynced` runs on `lane`. Calls complete in order.
        void fsync(Lane lane, Fsynced fsynced);

        /// Releases page cache: the bytes in `[position, position + window.byteSize())` were fsynced and are
        /// unlikely to be read soon. `window` is the part of `map`'s result for that range.
        void releaseCache(long position, MemorySegment window) throws IOException;

        /// Maps the first `size` bytes read-only; the file must have them. Later writes are visible. The
        /// mapping ends with `arena`.
        MemorySegment map(long size, Arena arena) throws IOException;

        @Override
        void close() throws IOException;
    }

    /// Callback for the completion of an fsync.
    interface Fsynced {
        void done();

        /// The bytes may be on the disk, partly or not at all.
        void failed(IOException why);

        /// A step that follows a successful fsync.
        interface Next {
            void run() throws IOException;
        }

        /// Runs `next` after the fsync. `failed` receives the exception of the fsync or of `next`.
        static Fsynced then(Next next, Consumer<IOException> failed) {
            return new Fsynced() {
                @Override
                public void done() {
                    try {
                        next.run();
                    } catch (IOException e) {
                        failed.accept(e);
                    }
                }

                @Override
                public void failed(IOException why) {
                    failed.accept(why);
                }
            };
        }
    }
}
