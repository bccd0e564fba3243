// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Disk;
import io.trijet.environment.Disk.Fsynced;
import io.trijet.environment.Job;
import io.trijet.environment.Job.Next;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Truncates the log so that no crash can bring the tail back.
///
/// First copies the tail to `diverged/`. Then lowers the durable mark, so that nothing above the truncation point
/// counts as damage. Then deletes the later segments, and zeroes the truncated bytes in the last remaining one. Each
/// step is durable before the next, so a crash leaves the whole old tail, a prefix of it, or none of it.
///
/// `prepare` makes the copy in steps, so that a long tail does not block the log's lane, which owns this object.
final class LogTruncation {
    private static final Tunable CHUNK_BYTES = new Tunable("LogTruncation.CHUNK_BYTES", 1 << 16, 512);
    private static final Tunable READ_AHEAD_CHUNKS = new Tunable("LogTruncation.READ_AHEAD_CHUNKS", 4, 0);

    private final StorageContext context;
    private final DivergedRetention retention;
    private final Disk disk;
    private final Segments segments;
    private final DurableMark mark;
    private final Consumer<IOException> failed;
    private final int chunkBytes;
    /// The copy of the tail that is about to be truncated; null if there is none.
    private @Nullable TailCopy copy;
    /// The directory of the copies; null until the first one. It is reused, since each `Disk` has an fsync thread.
    private @Nullable Disk diverged;

    LogTruncation(
            StorageContext context,
            DivergedLimits limits,
            Disk disk,
            Segments segments,
            DurableMark mark,
            Consumer<IOException> failed) {
        chunkBytes = context.tuned(CHUNK_BYTES);
        this.context = context;
        this.failed = failed;
        retention = new DivergedRetention(context, limits, failed);
        this.disk = disk;
        this.segments = segments;
        this.mark = mark;
    }

    /// Returns the disk space that a truncation of `[position, end)` still needs.
    long unsavedBytes(long position, long end) {
        return copy != null && copy.beginsAt(position) ? copy.remainingBytes() : end - position;
    }

    /// Copies the next chunk of `[position, end)`. Returns true if the copy is complete; otherwise `next` runs
    /// later.
    boolean prepare(long position, long end, Runnable next) throws IOException {
        var tail = copyOf(position, end);
        if (tail.remainingBytes() == 0) return true;
        var chunk = resuming(next).readOrLoad(tail::read);
        if (chunk.isEmpty()) return false;
        tail.write(chunk.get());
        if (tail.remainingBytes() == 0) return true;
        tail.fsync(Fsynced.then(next::run, why -> {
            // The file of a cancelled copy may have been closed during the fsync.
            if (tail.equals(copy)) failed.accept(why);
            else next.run();
        }));
        return false;
    }

    private Job resuming(Runnable next) {
        return Job.in(context.lane(), "saving a tail", ReadPriority.CLIENT, () -> {
                    next.run();
                    return Next.DONE;
                })
                .readingAhead(() -> (long) context.tuned(READ_AHEAD_CHUNKS) * context.tuned(TailCopy.CHUNK_BYTES));
    }

    private TailCopy copyOf(long position, long end) throws IOException {
        if (copy != null && copy.beginsAt(position)) return copy;
        cancel();
        // An operator may have deleted the directory.
        if (diverged == null || !context.disk().hasDirectory(DivergedTails.DIRECTORY))
            diverged = context.disk().directory(DivergedTails.DIRECTORY);
        copy = new TailCopy(context, diverged, new SegmentFiles(disk, segments.segmentBytes()), position, end);
        return copy;
    }

    /// Discards a prepared copy. Must be called before the log's tail changes.
    void cancel() throws IOException {
        if (copy == null) return;
        copy.discard(failed);
        copy = null;
    }

    void close() throws IOException {
        if (copy != null) copy.close();
        copy = null;
    }

    void truncate(LogPoint point, long oldEnd) throws IOException {
        try (var tail = copyOf(point.position(), oldEnd)) {
            copy = null;
            retention.added(tail.commit(point));
        }
        mark.truncateTo(point);
        segments.deleteFrom(point.position());
        wipe(point.position(), oldEnd);
    }

    /// Zeroes the truncated bytes in the segment that contains `position`, starting with the first record's header.
    private void wipe(long position, long oldEnd) throws IOException {
        var found = segments.at(position);
        if (found.isEmpty()) return;
        var segment = found.get();
        var zeros = MemorySegment.ofArray(new byte[chunkBytes]);
        long stop = Math.min(oldEnd, segment.end());
        for (long at = position; at < stop; at += chunkBytes)
            segment.write(at, zeros.asSlice(0, Math.min(chunkBytes, stop - at)));
        segment.file().fsync();
    }
}
