// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.CachedReads;
import io.trijet.environment.Disk.DiskFile;
import io.trijet.environment.Disk.Fsynced;
import io.trijet.environment.Lane;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/// One segment file of the log with the bytes `[start, end)` (RocketMQ: `MappedFile`). `Segments` decides how
/// many are open.
///
/// Owned by the log's lane. A long log has thousands of these objects, so they are kept small.
final class Segment {
    private final long start;
    private final int size;
    /// Null once the segment is retired, because its name may then belong to another file.
    private @Nullable Opener opener;

    /// The open file; null while the file is closed.
    private @Nullable OpenSegment open;
    private long fsyncRequested;
    private long fsynced;

    /// Opens the file of a segment.
    interface Opener {
        DiskFile open(Segment segment) throws IOException;
    }

    /// Creates a segment whose bytes are known to be durable up to the position `fsynced`.
    Segment(long start, long size, Opener opener, long fsynced) {
        this.start = start;
        this.size = Math.toIntExact(size);
        this.opener = opener;
        this.fsynced = fsynced;
        this.fsyncRequested = fsynced;
    }

    /// Returns the file's name: its first position in 20 digits, so that names sort like positions.
    static String name(long start) {
        return String.format("%020d", start);
    }

    long start() {
        return start;
    }

    long end() {
        return start + size;
    }

    String name() {
        return name(start);
    }

    private OpenSegment open() throws IOException {
        var known = open;
        if (known != null) return known;
        if (opener == null) throw new IOException("segment " + name() + " is no longer in the log");
        var opened = new OpenSegment(opener.open(this), size);
        open = opened;
        return opened;
    }

    DiskFile file() throws IOException {
        return open().file();
    }

    /// Keeps the file open until the result is released.
    OpenSegment hold() throws IOException {
        return open().hold();
    }

    void write(long position, MemorySegment bytes) throws IOException {
        assert position >= start : position + " below segment " + name();
        assert position + bytes.byteSize() <= end() : position + " + " + bytes.byteSize() + " past segment " + name();
        file().write(position - start, bytes);
    }

    void read(long position, MemorySegment target) throws IOException {
        file().read(position - start, target);
    }

    /// Evicts the given byte range from the page cache.
    void releaseCache(long position, long length) throws IOException {
        // If not even the file's metadata is cached, there is nothing to evict.
        var file = CachedReads.ifCached(this::file);
        if (file.isPresent()) file.get().releaseCache(position - start, mapped(position, length));
    }

    /// Returns a range of the file's memory mapping, which is valid while the file is open.
    MemorySegment mapped(long position, long length) throws IOException {
        return open().mapped().asSlice(position - start, length);
    }

    /// Returns true if no fsync has been requested yet for some bytes below `written`.
    boolean needsFsync(long written) {
        return fsyncRequested < Math.min(written, end());
    }

    void fsync(long written, Lane lane, Fsynced whenFsynced) {
        fsyncRequested = Math.min(written, end());
        try {
            file().fsync(lane, whenFsynced);
        } catch (IOException e) {
            lane.post(() -> whenFsynced.failed(e));
        }
    }

    void fsynced(long position) {
        fsynced = Math.max(fsynced, Math.min(position, end()));
    }

    /// Returns the position up to which this segment is durable.
    long fsynced() {
        return fsynced;
    }

    /// Lowers the fsynced position after a truncation at `position`, so that bytes rewritten there are fsynced
    /// again.
    void truncateTo(long position) {
        fsynced = Math.min(fsynced, position);
        fsyncRequested = fsynced;
    }

    /// Returns true if the segment is full and durable, so that only readers still need its file.
    boolean isSettled() {
        return fsynced == end();
    }

    /// Closes the file until it is needed again.
    void closeFile() {
        var known = open;
        open = null;
        if (known != null) known.release();
    }

    /// Marks the segment as removed from the log, and releases its file.
    void retire() {
        opener = null;
        closeFile();
    }

    boolean isRetired() {
        return opener == null;
    }
}
