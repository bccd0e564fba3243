// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.ColdReadException;
import io.trijet.environment.DiskPurpose;
import io.trijet.environment.Job;
import io.trijet.environment.Job.Next;
import io.trijet.environment.ReadPriority;
import io.trijet.storage.FinalFsync;
import io.trijet.storage.StorageContext;
import io.trijet.storage.StorageMetric;
import io.trijet.storage.record.CorruptRecordException;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out one `KeptCopy` at a time: plans it, writes its files, and adds each to the kept files once it is
/// durable. Owned by the shard's lane.
final class KeptCopier {
    private static final Logger LOG = LoggerFactory.getLogger(KeptCopier.class);

    /// The duration of one copy step, after which the event loop serves its clients.
    private static final long STEP_NANOS = Duration.ofNanos(250_000).toNanos();

    /// The interval at which a copy checks whether it may write its next file.
    private static final long PERMIT_POLL_NANOS = Duration.ofMillis(5).toNanos();

    private final StorageContext context;
    private final KeptCopy.Sources sources;
    private final KeptMessages kept;
    private final Obstacles obstacles;
    private final Consumer<IOException> failed;

    /// The copy in progress; null if there is none.
    private @Nullable Copying current;

    private boolean isFullReported;

    /// The reasons for which a copy cannot continue. Each callback must call `abort`.
    interface Obstacles {
        /// Called when the files that the copy rewrites have changed.
        void stale();

        void diskFull();

        void corrupt(CorruptRecordException damage);
    }

    KeptCopier(StorageContext context, KeptCopy.Sources sources, Obstacles obstacles, Consumer<IOException> failed) {
        this.context = context;
        this.sources = sources;
        this.obstacles = obstacles;
        this.failed = failed;
        kept = sources.kept();
    }

    boolean isCopying() {
        return current != null;
    }

    /// Looks for the first messages of a copy, and then starts it. Returns true if there are none. If only a later
    /// step finds that out, it runs `whenEmpty`. This call writes nothing, so it may run within an attempt.
    boolean start(KeptCopy copy, Runnable whenEmpty, Runnable whenDone) {
        assert current == null : "a copy was started during another";
        var copying = new Copying(copy, whenDone);
        current = copying;
        copying.job.run();
        copying.whenEmpty = whenEmpty;
        return copying.plan == KeptCopy.Plan.EMPTY;
    }

    void abort() {
        var copying = current;
        current = null;
        if (copying == null) return;
        copying.job.cancel();
        try {
            copying.copy.abort();
        } catch (IOException e) {
            failed.accept(e);
        }
    }

    private void putOff() {
        context.meter().add(StorageMetric.KEPT_PUT_OFF, 1);
        if (!isFullReported)
            LOG.error("not enough disk space for messages with a longer retention than the log,"
                    + " so log deletion is paused: free some space, or lower the retention of topics,"
                    + " which deletes older messages");
        isFullReported = true;
        obstacles.diskFull();
    }

    private void unreadable(IOException why) {
        if (why instanceof CorruptRecordException damage) obstacles.corrupt(damage);
        else failed.accept(why);
    }

    /// One copy. Its fsyncs complete even after an abort, because their failure must stop the node.
    private final class Copying {
        private final KeptCopy copy;
        private final Runnable whenDone;
        private final Job job;
        private Runnable whenEmpty = () -> {};
        private KeptCopy.Plan plan = KeptCopy.Plan.UNFINISHED;

        Copying(KeptCopy copy, Runnable whenDone) {
            this.copy = copy;
            this.whenDone = whenDone;
            job = Job.in(kept.scope(), "keeping messages", ReadPriority.BACKGROUND, this::step)
                    .readingAhead(copy::readAheadBytes)
                    .whenUnreadable(KeptCopier.this::unreadable);
        }

        private Next step() throws IOException, ColdReadException {
            if (plan == KeptCopy.Plan.READY) return write();
            plan = copy.plan(context.clock(), context.clock().nanos() + STEP_NANOS);
            return switch (plan) {
                case UNFINISHED, READY -> Next.MORE;
                case STALE -> {
                    obstacles.stale();
                    yield Next.DONE;
                }
                case EMPTY -> {
                    current = null;
                    whenEmpty.run();
                    yield Next.DONE;
                }
            };
        }

        private Next write() throws IOException, ColdReadException {
            if (!copy.tryAcquirePermit()) return new Next.At(context.clock().nanos() + PERMIT_POLL_NANOS);
            if (!sources.log().hasRoom(DiskPurpose.COPY, copy.maxBytes())) putOff();
            else if (copy.step(context.clock(), context.clock().nanos() + STEP_NANOS)) return Next.MORE;
            else FinalFsync.start(kept.scope(), copy.end(), this::fsynced, failed);
            return Next.DONE;
        }

        private void fsynced() {
            var directory = kept.directory();
            directory.read(
                    () -> current == this,
                    () -> KeptHeader.ofWritten(kept.disk(), KeptDraft.NAME),
                    header -> directory.publish(KeptDraft.NAME, sequence -> named(sequence, header), failed));
        }

        private void named(long sequence, KeptHeader header) throws IOException {
            var name = KeptFile.name(sequence);
            if (current != this) {
                // An aborted copy's file would otherwise stay unchecked and be loaded at the next startup.
                kept.directory().discard(name);
                return;
            }
            var shape = header.shape();
            isFullReported = false;
            context.meter().add(StorageMetric.KEPT_FILES_WRITTEN, 1);
            LOG.info("messages kept from={} to={} bytes={} file={}", shape.from(), shape.to(), shape.fileBytes(), name);
            kept.add(sequence, header, shape.from(), sources.queues()::olderChanged, this::added);
        }

        private void added() {
            if (current != this) return;
            if (copy.isDone()) {
                current = null;
                whenDone.run();
            } else {
                job.run();
            }
        }
    }
}
