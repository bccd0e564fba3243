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
///
/// `open`, `exists` and `read` wait for data that is not in the page cache, except within `CachedReads.attempt`.
public interface Disk {
    /// Creates a new file of `size` zero bytes. Fails if the name exists. Neither size nor name is durable
    /// yet.
    DiskFile create(String name, long size) throws IOException;

    /// Opens an existing file for reading and writing.
    DiskFile open(String name) throws IOException;

    boolean exists(String name);

    /// Returns the names of all files, sorted. Directories are not listed.
    List<String> names() throws IOException;

    /// Atomically replaces a small file: after a crash it has either the old or the new content. Durable on return.
    void replace(String name, MemorySegment content) throws IOException;

    /// Reads the whole content of a small file.
    MemorySegment read(String name) throws IOException;

    /// Renames a file and replaces any file of the new name. Durable after `fsyncNames`.
    void rename(String from, String to) throws IOException;

    /// Deletes a file if it exists. Durable after `fsyncNames`.
    void delete(String name) throws IOException;

    /// Deletes a file on an I/O thread, then runs `deleted` or `failed` on `lane`. The deletions of a directory
    /// complete in order. Until then the file may still exist, so its name must not be used again.
    void delete(String name, Lane lane, Runnable deleted, Consumer<IOException> failed);

    /// Fsyncs the directory, which makes every earlier creation, rename and deletion durable.
    void fsyncNames() throws IOException;

    /// Asynchronous form of `fsyncNames()`: `fsynced` runs on `lane`.
    void fsyncNames(Lane lane, Fsynced fsynced);

    /// Like `fsyncNames()`, but also for `depth` levels of subdirectories.
    void fsyncTree(int depth) throws IOException;

    boolean hasDirectory(String name);

    /// Returns a subdirectory, creating it durably if it is absent.
    Disk directory(String name) throws IOException;

    /// Returns the size of the file system in bytes.
    long totalBytes() throws IOException;

    /// Returns the free space in bytes, for reports. Whether a write fits is decided by `hasRoom`.
    long usableBytes() throws IOException;

    /// Returns the free space that the log leaves for the node's other files.
    long reserveBytes();

    /// Returns whether `bytes` can be written for `purpose`, and leave room for the purposes that precede it.
    default boolean hasRoom(DiskPurpose purpose, long bytes) throws IOException {
        return roomBytes(purpose) >= bytes;
    }

    /// Returns how many bytes can be written for `purpose`; negative if the disk is fuller than that allows.
    default long roomBytes(DiskPurpose purpose) throws IOException {
        return purpose.roomBytes(this);
    }

    /// Returns whether existing bytes can be overwritten on a full disk. Copy-on-write file systems (btrfs, ZFS)
    /// need free space even for that.
    boolean writesInPlace();

    /// Locks the directory until this process exits. Returns false if another process holds the lock.
    boolean lock(String name, String holder) throws IOException;

    /// One open file, owned by the code that opened it. It is not thread-safe, but the segment returned by `map`
    /// may be read concurrently.
    interface DiskFile extends AutoCloseable {
        long size() throws IOException;

        /// Writes all of `bytes` at `position`; the file grows if they reach past its end.
        void write(long position, MemorySegment bytes) throws IOException;

        /// Reads `target.byteSize()` bytes from `position`. Fails if the file is too short.
        void read(long position, MemorySegment target) throws IOException;

        /// Blocks until everything written before the call is durable (fsync). After a failure the file's
        /// content is unknown, even if a retried fsync succeeds.
        void fsync() throws IOException;

        /// Asynchronous form of `fsync()`: `fsynced` runs on `lane`. Calls complete in order.
        void fsync(Lane lane, Fsynced fsynced);

        /// Evicts a range of the file from the page cache. Called for data that is fsynced and unlikely to be
        /// read soon. `window` is the memory-mapped view of the range, which starts at `position`.
        void releaseCache(long position, MemorySegment window) throws IOException;

        /// Maps the first `size` bytes read-only; the file must be at least that long. Later writes are
        /// visible. The mapping is valid until `arena` is closed.
        MemorySegment map(long size, Arena arena) throws IOException;

        @Override
        void close() throws IOException;
    }

    /// Callback for the completion of an fsync.
    interface Fsynced {
        void done();

        /// Called when the fsync fails. Any part of the data may or may not be on disk.
        void failed(IOException why);

        /// A step that follows a successful fsync.
        interface Next {
            void run() throws IOException;
        }

        /// Returns a callback that runs `next` after the fsync. `failed` receives any exception from the fsync
        /// or from `next`.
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
