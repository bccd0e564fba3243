// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.CachedReads;
import io.trijet.environment.Job;
import io.trijet.environment.Job.Next;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.index.DerivedIndexes;
import io.trijet.shard.log.LoggedMessages;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.SnapshotReader;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.state.StateSnapshot;
import io.trijet.storage.DataDirectory;
import io.trijet.storage.Log;
import io.trijet.storage.index.Checkpoints;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.Reindexer;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/// The state that a shard derives from its log: the broker state, the indexes and the checkpoints. Truncates, rewinds
/// and rebuilds it when the log is truncated or replaced.
///
/// Owned by the shard's lane. Every method except `truncate` leaves the state consistent at one position, from which
/// the indexer continues up to the safe end.
///
/// The methods may wait for the disk. They read files only at startup, or when committed records were lost or replaced,
/// and that needs blocking fsyncs anyway.
final class DerivedState {
    /// The largest snapshot that is read in a single step, which takes a few milliseconds.
    private static final Tunable SMALL_BYTES = new Tunable("DerivedState.SMALL_BYTES", 64 << 10, 1);

    private final ShardParts parts;
    private final StateMachine machine;
    private final Log log;

    /// The reader of the snapshot that `restore` will install; null unless `load` has started reading one.
    private @Nullable SnapshotReader loading;

    DerivedState(ShardParts parts) {
        this.parts = parts;
        machine = parts.services().state().machine();
        log = parts.services().storage().log();
    }

    /// Throws if the log starts after position 0 and no checkpoint covers the missing prefix.
    void checkStart() throws IOException {
        long start = log.startPosition();
        if (start > 0 && CachedReads.blocking(parts.checkpoints()::latest).isEmpty()) {
            throw new IOException("the log begins at " + start + " and no complete checkpoint covers what came before. "
                    + DataDirectory.REPLACEMENT);
        }
    }

    /// Discards everything derived from the log at or above `position`. Must be followed by `rewind` or `rebuild`.
    void truncate(long position) {
        parts.services().storage().housekeeping().deleter().truncated(position);
        blockOrStop(() -> {
            parts.checkpoints().truncateAfter(position);
            parts.indexes().truncateAfter(position);
        });
        parts.checkpointer().reset();
    }

    /// Removes the index entries below `position`, after a repair has deleted the damaged start of the log.
    void deleteBelow(long position) {
        parts.services().storage().housekeeping().deleter().forgetCopies();
        blockOrStop(() -> parts.indexes().deleteBelow(position));
    }

    /// Reverts the uncommitted changes to the broker state, and resumes indexing. `indexed` is the log position up
    /// to which the indexes are still valid. Nothing is rebuilt, so the cost does not depend on the size of the
    /// state.
    void rewind(long indexed) {
        machine.rewind();
        resumeIndexing(Math.max(machine.safeStateEnd(), indexed));
    }

    /// Has the indexes repair the damage that reads find. `reindexer` must call `reindex`.
    void repairIndexesWith(Reindexer reindexer) {
        var storage = parts.services().storage();
        storage.queues()
                .repairWith(new LoggedMessages(log, parts.services().context().tuning()), reindexer);
        storage.timers().index().repairWith(reindexer);
    }

    /// Runs `drop`, which discards the damaged part of an index, and indexes that part of the log again. The broker
    /// state only loses its uncommitted changes.
    void reindex(CachedReads.Step<IOException> drop) {
        long indexed = parts.indexer().position();
        var storage = parts.services().storage();
        storage.housekeeping().deleter().reindexing(indexed);
        blockOrStop(() -> {
            // A leader that resumes scans its tail, and would spin until the buffered records are written.
            log.write();
            drop.run();
            restartIfLost(log, storage.queues(), parts.indexes(), parts.checkpoints());
        });
        rewind(indexed);
    }

    /// Resets the indexes if the consume queues end before the log begins, so that they are rebuilt from the log.
    /// The latest checkpoint supplies what the log lacks: the end offsets of empty queues, and the start positions
    /// of topics with a longer retention.
    static void restartIfLost(Log log, ConsumeQueues queues, DerivedIndexes indexes, Checkpoints checkpoints)
            throws IOException {
        if (queues.position() >= log.startPosition()) return;
        var latest = checkpoints.latest();
        if (latest.isPresent())
            indexes.restart(
                    log.startPosition(), StateSnapshot.restore(latest.get().state()));
    }

    /// Rebuilds the state from the latest checkpoint and the committed log after it. Used when the state is
    /// unknown, or was derived from records that no longer exist.
    void rebuild() {
        parts.services().context().meter().add(BrokerMetric.REBUILDS, 1);
        loading = null;
        blockOrStop(() -> {
            var found = parts.checkpoints().latest();
            long position = found.isPresent() ? found.get().position() : log.startPosition();
            resume(
                    position,
                    found.isPresent() ? machine.load(found.get().state()).readAll() : emptySnapshot());
        });
    }

    /// Clears all derived state when the log restarts at `position` for a snapshot install. No checkpoint is taken
    /// until `restore`.
    void clear(long position) {
        parts.services().storage().housekeeping().deleter().awaitState();
        blockOrStop(() -> {
            parts.indexes().restart(position, emptySnapshot());
            parts.checkpoints().clear();
        });
        resume(position, emptySnapshot());
        parts.checkpointer().pause();
    }

    /// Starts parsing a snapshot from another member, and returns true once `restore` can install it quickly. Call
    /// this repeatedly, after `clear`. Parsing can take seconds, so it runs in small steps that do not block other
    /// shards on the same thread.
    boolean load(MemorySegment state) {
        if (state.byteSize() <= parts.services().context().tuned(SMALL_BYTES)) return true;
        var reader = loading;
        if (reader == null) {
            reader = machine.load(state);
            loading = reader;
            startLoading(reader);
        }
        return reader.isAtEnd();
    }

    private void startLoading(SnapshotReader reader) {
        Job.Step step = () -> {
            if (loading != reader || reader.isAtEnd()) return Next.DONE;
            reader.readPiece();
            return Next.MORE;
        };
        Job.in(parts.services().context().lane(), "parsing a snapshot", ReadPriority.BACKGROUND, step)
                .run();
    }

    /// Installs another member's checkpoint. If the log starts before `position`, those records are indexed again;
    /// the state already includes them.
    void restore(long position, MemorySegment state) {
        long start = Math.min(position, log.startPosition());
        var snapshot = (loading == null ? machine.load(state) : loading).readAll();
        parts.services().storage().housekeeping().deleter().forgetCopies();
        blockOrStop(() -> {
            parts.indexes().restart(start, snapshot);
            parts.checkpoints().replaceAll(position, state);
        });
        resume(position, snapshot);
    }

    private void blockOrStop(CachedReads.Step<IOException> step) {
        parts.orStop(() -> CachedReads.blockingStep(step));
    }

    private static StateSnapshot emptySnapshot() {
        return new StateSnapshot(new BrokerState(), 0, 0, Collections.emptySortedMap());
    }

    private void resume(long position, StateSnapshot snapshot) {
        loading = null;
        machine.restart(position, snapshot.state());
        parts.services().writing().appender().sawTimestamp(snapshot.newestTimestamp());
        parts.services().storage().housekeeping().deleter().begin(position, snapshot.logStart());
        parts.checkpointer().reset();
        resumeIndexing(position);
    }

    /// Resumes indexing at `position`, which the state must correspond to.
    private void resumeIndexing(long position) {
        long safeEnd = parts.services().replication().safeEnd();
        machine.safe(safeEnd);
        parts.indexer().restart(position);
        parts.features().forEach(Feature::rebuilt);
        parts.indexer().safe(safeEnd);
    }
}
