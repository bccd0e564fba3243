// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.Disk.DiskFile;
import io.trijet.environment.DiskPurpose;
import io.trijet.environment.Job;
import io.trijet.environment.ObjectStorage;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Scope;
import io.trijet.environment.Tunable;
import io.trijet.storage.CommitLog;
import io.trijet.storage.FinalFsync;
import io.trijet.storage.StorageContext;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Downloads the index of one archived file as a kept file without records. Because it is read back from the archive, a
/// replica deletes its own copy only after it has seen that the archive has one.
///
/// Owned by the shard's lane. A crash leaves a file that is ignored.
final class ArchivedIndex {
    /// The temporary name of the file.
    static final String NAME = "indexing";

    private static final Tunable PIECE_BYTES = new Tunable("ArchivedIndex.PIECE_BYTES", 1 << 20, 256);
    private static final long POLL_NANOS = Duration.ofMillis(10).toNanos();

    private final StorageContext context;
    private final ObjectStorage archive;
    private final CommitLog log;
    private final KeptMessages kept;
    private final ArchivedFile archived;
    private final Outcome outcome;
    /// The log's end when the download began. Once the log is fsynced this far, the record that announced the
    /// archived file is durable.
    private final long listedEnd;

    private final CRC32C checksum = new CRC32C();
    private @Nullable DiskFile file;
    /// The scope of the download. Fsyncs complete outside it, because their failure must stop the node.
    private final Scope download;

    /// Receives the result of the download. An aborted download reports nothing, unless its file was already
    /// renamed into place.
    interface Outcome {
        /// Called when the index file is durable under its final name.
        void copied(long sequence, KeptHeader header) throws IOException;

        /// Called when the index cannot be downloaded, possibly only temporarily.
        void failed(String why);

        /// Called when the local disk has failed.
        void diskFailed(IOException why);
    }

    ArchivedIndex(
            StorageContext context,
            ObjectStorage archive,
            CommitLog log,
            KeptMessages kept,
            ArchivedFile archived,
            Outcome outcome) {
        this.context = context;
        this.archive = archive;
        this.log = log;
        this.kept = kept;
        this.archived = archived;
        this.outcome = outcome;
        listedEnd = log.writtenEnd();
        download = Scope.on(kept.scope());
        download.whenClosed(this::closeFile);
    }

    void start() {
        get(0, KeptShape.BYTES, this::begin);
    }

    private interface Next {
        void accept(MemorySegment bytes) throws IOException;
    }

    private void get(long position, int bytes, Next next) {
        archive.get(archived.object(), position, bytes, download, new ObjectStorage.Callback<>() {
            @Override
            public void completed(MemorySegment result) {
                try {
                    if (result.byteSize() == bytes) next.accept(result);
                    else fail("it ends prematurely at " + (position + result.byteSize()));
                } catch (IOException e) {
                    diskFailed(e);
                }
            }

            @Override
            public void failed(IOException why) {
                fail(String.valueOf(why.getMessage()));
            }
        });
    }

    private void begin(MemorySegment frame) throws IOException {
        var found = KeptShape.decode(frame, archived.bytes()).filter(this::matches);
        if (found.isEmpty()) {
            fail("the object holds a different file");
            return;
        }
        if (failIfDiskFull(found.get().indexFileBytes())) return;
        kept.directory().discard(NAME);
        var target = kept.disk().create(NAME, 0);
        file = target;
        target.write(0, frame);
        fetchNext(found.get(), target, found.get().keysAt());
    }

    /// Returns true, and ends the download, if the disk has no room for `bytes`.
    private boolean failIfDiskFull(long bytes) throws IOException {
        if (log.hasRoom(DiskPurpose.COPY, bytes)) return false;
        abort();
        kept.directory().discard(NAME);
        outcome.failed("not enough disk space for its index");
        return true;
    }

    private boolean matches(KeptShape shape) {
        return shape.from() == archived.from()
                && shape.to() == archived.to()
                && shape.wholeCrc() == archived.checksum()
                && shape.fileBytes() == archived.bytes();
    }

    private void fetchNext(KeptShape shape, DiskFile target, long position) {
        long left = archived.bytes() - position;
        if (left == 0) {
            end(target);
            return;
        }
        get(position, (int) Math.min(context.tuned(PIECE_BYTES), left), bytes -> {
            if (failIfDiskFull(left)) return;
            checksum.update(bytes.asByteBuffer());
            target.write(position - shape.dataBytes(), bytes);
            fetchNext(shape, target, position + bytes.byteSize());
        });
    }

    private void end(DiskFile target) {
        if ((int) checksum.getValue() != archived.indexChecksum()) {
            fail("its index is damaged");
            return;
        }
        file = null;
        FinalFsync.start(kept.scope(), target, this::fsynced, this::diskFailed);
    }

    private void fsynced() {
        kept.directory()
                .read(download::isOpen, () -> KeptHeader.ofWritten(kept.disk(), NAME), this::nameOnceLogIsFsynced);
    }

    /// Waits until the log is fsynced, and then renames the downloaded index into place, which discards the local
    /// copy of the messages. Without the wait, a crash could lose the only log record that says where the messages
    /// are archived.
    private void nameOnceLogIsFsynced(KeptHeader header) {
        Job.in(download, "naming an archived index", ReadPriority.BACKGROUND, () -> {
                    if (log.persistedEnd() < listedEnd)
                        return new Job.Next.At(context.clock().nanos() + POLL_NANOS);
                    kept.directory().publish(NAME, sequence -> named(sequence, header), this::diskFailed);
                    return Job.Next.DONE;
                })
                .whenUnreadable(this::diskFailed)
                .run();
    }

    /// Reports the finished file even if the download was aborted meanwhile, because the file now exists under its
    /// final name.
    private void named(long sequence, KeptHeader header) throws IOException {
        download.close();
        outcome.copied(sequence, header);
    }

    private void fail(String why) {
        abort();
        outcome.failed(why);
    }

    private void diskFailed(IOException why) {
        abort();
        outcome.diskFailed(why);
    }

    boolean isOver() {
        return !download.isOpen();
    }

    void abort() {
        download.close();
    }

    private void closeFile() {
        var open = file;
        file = null;
        if (open == null) return;
        try {
            open.close();
        } catch (IOException _) {
            // The next download deletes the file.
        }
    }
}
