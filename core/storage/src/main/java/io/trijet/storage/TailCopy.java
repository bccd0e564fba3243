// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Disk;
import io.trijet.environment.Disk.DiskFile;
import io.trijet.environment.Disk.Fsynced;
import io.trijet.environment.Tunable;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies a log tail to `diverged/`, one chunk at a time. The file has a temporary name until `commit`, so a tail that
/// was never truncated is not listed. Unreadable bytes are replaced with pseudo-random ones.
///
/// Owned by the log's lane.
final class TailCopy implements AutoCloseable {
    static final Tunable CHUNK_BYTES = new Tunable("TailCopy.CHUNK_BYTES", 1 << 20, 4096);

    private static final Logger LOG = LoggerFactory.getLogger(TailCopy.class);

    private final StorageContext context;
    private final Disk disk;
    private final SegmentFiles source;
    private final long from;
    private final long end;
    private final String temporaryName;
    private final DiskFile file;
    private final MemorySegment chunk;
    private final CRC32C crc = new CRC32C();
    private long next;

    /// Begins a copy of `[from, end)` into the directory `disk`, and takes ownership of `source`.
    TailCopy(StorageContext context, Disk disk, SegmentFiles source, long from, long end) throws IOException {
        this.context = context;
        this.disk = disk;
        this.source = source;
        this.from = from;
        this.end = end;
        next = from;
        chunk = MemorySegment.ofArray(new byte[(int) Math.min(context.tuned(CHUNK_BYTES), end - from)]);
        temporaryName = DivergedTails.freeName(disk, DivergedTails.TEMPORARY);
        file = disk.create(temporaryName, DivergedTails.HEADER_BYTES + end - from);
    }

    boolean beginsAt(long position) {
        return from == position;
    }

    long remainingBytes() {
        return end - next;
    }

    /// Reads the next chunk, without advancing.
    MemorySegment read() {
        var part = chunk.asSlice(0, Math.min(chunk.byteSize(), Math.min(end, source.segmentEnd(next)) - next));
        source.salvage(next, part);
        return part;
    }

    /// Appends the result of `read`.
    void write(MemorySegment part) throws IOException {
        file.write(DivergedTails.HEADER_BYTES + next - from, part);
        crc.update(part.asByteBuffer());
        next += part.byteSize();
    }

    void fsync(Fsynced fsynced) {
        file.fsync(context.lane(), fsynced);
    }

    /// Copies what remains, and returns the file's final name. `point` precedes the tail. Blocks; durable on
    /// return.
    String commit(LogPoint point) throws IOException {
        var progress = new StartupProgress(context.clock(), "saving a truncated tail", remainingBytes(), "bytes");
        while (remainingBytes() > 0) {
            var part = read();
            write(part);
            progress.advance(part.byteSize());
        }
        file.write(0, DivergedTails.header(point, end - from, context.clock().wallMillis(), (int) crc.getValue()));
        file.fsync();
        var name = DivergedTails.freeName(disk, Segment.name(from));
        disk.rename(temporaryName, name);
        disk.fsyncNames();
        LOG.warn(
                "saved a truncated tail file={}/{} from={} bytes={}", DivergedTails.DIRECTORY, name, point, end - from);
        return name;
    }

    /// Closes the copy, and deletes it in the background.
    void discard(Consumer<IOException> failed) throws IOException {
        close();
        disk.delete(temporaryName, context.lane(), () -> {}, failed);
    }

    @Override
    public void close() throws IOException {
        source.close();
        file.close();
    }
}
