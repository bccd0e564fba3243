// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.environment.Job;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.Appender;
import io.trijet.shard.state.SnapshotWriter;
import io.trijet.shard.state.StateMachine;
import io.trijet.storage.Spool;
import io.trijet.storage.index.Checkpoints;
import io.trijet.storage.index.ConsumeQueues;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import org.jspecify.annotations.Nullable;

/// Takes checkpoints of the broker state at intervals of time or log size.
///
/// Owned by the shard's lane. A checkpoint holds the state and the queues as of the safe end. Both are immutable, so it
/// is written in small steps, whatever its size, while the shard continues. A large one is never on the heap.
public final class Checkpointer {
    /// The number of state entries written in one step, before other tasks get to run. A step takes well under a
    /// millisecond.
    private static final Tunable STEP_ELEMENTS = new Tunable("Checkpointer.STEP_ELEMENTS", 500, 1);

    /// The number of bytes buffered before they are moved to the spool (temporary storage for the encoded
    /// checkpoint).
    private static final Tunable PIECE_BYTES = new Tunable("Checkpointer.PIECE_BYTES", 256 << 10, 1);

    private static final Tunable FIRST_BYTES = new Tunable("Checkpointer.FIRST_BYTES", 1024, 1);

    private final ShardContext context;
    private final Sources sources;
    private final int pieceBytes;
    private final Job writing;
    private long lastPosition;
    private long lastNanos;

    /// The checkpoint in progress; null if there is none.
    private @Nullable Draft draft;

    private boolean isPaused;

    /// The shard components from which a checkpoint is taken.
    public record Sources(
            Checkpoints checkpoints,
            ConsumeQueues queues,
            StateMachine machine,
            Appender appender,
            Indexer indexer,
            LogDeleter deleter) {}

    private record Draft(SnapshotWriter writer, Spool spool, long position) {}

    public Checkpointer(ShardContext context, Sources sources) {
        pieceBytes = context.tuned(PIECE_BYTES);
        this.context = context;
        this.sources = sources;
        this.lastNanos = context.clock().nanos();
        writing = Job.in(context.lane(), "writing a checkpoint", ReadPriority.BACKGROUND, this::step);
        context.lane().whenClosed(this::discardDraft);
    }

    /// Starts a checkpoint if one is due. Called periodically.
    public void tick() {
        if (draft != null || isPaused || !sources.indexer.isCaughtUp()) return;
        // Only two checkpoints are kept, and a power failure invalidates any beyond the fsynced log.
        if (lastPosition > sources.deleter.persistedEnd()) return;
        long position = sources.indexer.position();
        // After startup, the state may be ahead of the queues.
        if (sources.machine.safeStateEnd() > position) return;
        long bytes = position - lastPosition;
        boolean isOld =
                context.clock().nanos() - lastNanos >= context.config().limits().get(Limit.CHECKPOINT_INTERVAL);
        // The log is retained from the older of the two checkpoints. On an idle log, a second checkpoint at the
        // same position replaces the older one.
        boolean holdsTheLog = sources.checkpoints.durablePosition() < position;
        if (bytes >= context.config().limits().get(Limit.CHECKPOINT_LOG_BYTES) || (isOld && (bytes > 0 || holdsTheLog)))
            begin(position);
    }

    /// Suspends checkpoints while the state is being replaced, so that the temporary empty state is never saved.
    public void pause() {
        isPaused = true;
    }

    /// Discards any checkpoint in progress and resumes checkpointing. Called after the state was replaced.
    public void reset() {
        discardDraft();
        isPaused = false;
        lastPosition = 0;
    }

    private void begin(long position) {
        var writer = new SnapshotWriter(
                sources.machine.safeState(),
                sources.appender.newestTimestamp(),
                sources.deleter.wantedStart(),
                sources.queues.allRanges(),
                context.tuned(FIRST_BYTES));
        draft = new Draft(writer, sources.checkpoints.newSpool(), position);
        writing.run();
    }

    private Job.Next step() throws IOException {
        if (draft != null && writeSome(draft.writer, draft.spool, draft.position)) return Job.Next.MORE;
        discardDraft();
        return Job.Next.DONE;
    }

    private void discardDraft() {
        var ended = draft;
        if (ended == null) return;
        draft = null;
        try {
            ended.spool.close();
        } catch (IOException e) {
            throw new UncheckedIOException("checkpoint at " + ended.position, e);
        }
    }

    /// Writes the next part of the checkpoint. Returns false once it is saved or postponed.
    private boolean writeSome(SnapshotWriter writer, Spool spool, long position) throws IOException {
        boolean isWhole = false;
        for (int i = 0; i < context.tuned(STEP_ELEMENTS) && !isWhole && writer.bufferedBytes() < pieceBytes; i++)
            isWhole = writer.writeSome(1);
        if (!isWhole && writer.bufferedBytes() < pieceBytes) return true;
        long onDisk = Spool.diskBytes(spool.size() + writer.bufferedBytes(), context.tuning());
        if (onDisk > 0 && sources.checkpoints.skipIfDiskFull(onDisk)) return false;
        writer.moveTo(spool);
        if (isWhole) save(position, spool);
        return !isWhole;
    }

    private void save(long position, Spool state) throws IOException {
        try (var arena = Arena.ofConfined()) {
            boolean begun = sources.checkpoints.save(
                    position, state.bytes(arena), () -> context.meter().add(BrokerMetric.CHECKPOINTS, 1));
            if (!begun) return;
        }
        lastPosition = position;
        lastNanos = context.clock().nanos();
    }
}
