// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Tunable;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.SnapshotReader;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.state.StateSnapshot;
import io.trijet.storage.DataDirectory;
import io.trijet.storage.Log;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/// The state that a shard derives from its log: the broker state, the indexes and the checkpoints. Truncates, rewinds
/// and rebuilds it when the log is truncated or replaced.
///
/// Owned by the shard's lane. Every method except `cut` leaves the state consistent at one position, from which the
/// indexer continues up to the safe end.
final class DerivedState {
    /// A snapshot up to this size takes a few milliseconds, and is read in one step.
    private static final Tunable SMALL_BYTES = new Tunable("DerivedState.SMALL_BYTES", 64 << 10, 1);

    private final ShardParts parts;
    private final StateMachine machine;
    private final Log log;

    /// Of the snapshot that `restore` will bring; null unless `load` has begun.
    private @Nullable SnapshotReader loading;

    DerivedState(ShardParts parts) {
        this.parts = parts;
        machine = parts.services().state().machine();
        log = parts.services().storage().log();
    }

    /// What came before a log that does not begin at 0 must be in a checkpoint.
    void checkStart() throws IOException {
        long start = log.startPosition();
        if (start > 0 && parts.checkpoints().latest().isEmpty()) {
            throw new IOException("the log begins at " + start + " and no complete checkpoint covers what came before. "
                    + DataDirectory.REPLACEMENT);
        }
    }

    /// What was derived from bytes at or above `position` is void. To be followed by `rewind` or `rebuild`.
    void cut(long position) {
        parts.services().storage().housekeeping().truncated(position);
        parts.orStop(() -> {
            parts.checkpoints().truncateAfter(position);
            parts.indexes().truncateAfter(position);
        });
        parts.checkpointer().forget();
    }

    /// The state holds changes that are not safe: takes them back. What was safe and indexed below `indexed`
    /// stays as it is, so this costs nothing however much there is.
    void rewind(long indexed) {
        machine.rewind();
        goOn(Math.max(machine.safeStateEnd(), indexed));
    }

    /// The state is not known, or belongs to bytes that are gone: takes the newest checkpoint, and what is safe
    /// above it is applied again.
    void rebuild() {
        parts.services().context().meter().add(BrokerMetric.REBUILDS, 1);
        loading = null;
        parts.orStop(() -> {
            var found = parts.checkpoints().latest();
            long position = found.isPresent() ? found.get().position() : log.startPosition();
            resume(
                    position,
                    found.isPresent() ? machine.load(found.get().state()).readAll() : nothing());
        });
    }

    /// The log begins anew at `position`, and what came before is on its way: no checkpoint is taken until
    /// `restore`.
    void clear(long position) {
        parts.services().storage().housekeeping().awaitState();
        parts.orStop(() -> {
            parts.indexes().restart(position, nothing());
            parts.checkpoints().clear();
        });
        resume(position, nothing());
        parts.checkpointer().pause();
    }

    /// Reads another member's checkpoint in steps, after `clear`: it can take seconds, and the lane's event loop may
    /// lead other shards. True once `restore` has little or nothing left to read.
    boolean load(MemorySegment state) {
        if (state.byteSize() <= parts.services().context().tuned(SMALL_BYTES)) return true;
        var reader = loading;
        if (reader == null) {
            reader = machine.load(state);
            loading = reader;
            loadOn(reader);
        }
        return reader.isAtEnd();
    }

    private void loadOn(SnapshotReader reader) {
        if (loading != reader || reader.isAtEnd()) return;
        reader.readPiece();
        parts.services().context().lane().yieldThen(() -> loadOn(reader));
    }

    /// Takes the state of another member's checkpoint. The log may begin before: what it holds up to `position`
    /// is indexed again, and is in the state already.
    void restore(long position, MemorySegment state) {
        long start = Math.min(position, log.startPosition());
        var snapshot = (loading == null ? machine.load(state) : loading).readAll();
        parts.services().storage().housekeeping().forgetCopies();
        parts.orStop(() -> {
            parts.indexes().restart(start, snapshot);
            parts.checkpoints().replaceAll(position, state);
        });
        resume(position, snapshot);
    }

    private static StateSnapshot nothing() {
        return new StateSnapshot(new BrokerState(), 0, 0, Collections.emptySortedMap());
    }

    private void resume(long position, StateSnapshot snapshot) {
        loading = null;
        machine.restart(position, snapshot.state());
        parts.services().writing().appender().sawTimestamp(snapshot.newestTimestamp());
        parts.services().storage().housekeeping().begin(position, snapshot.logStart());
        parts.checkpointer().forget();
        goOn(position);
    }

    /// The state is that of this position.
    private void goOn(long position) {
        long safeEnd = parts.services().replication().safeEnd();
        machine.safe(safeEnd);
        parts.indexer().restart(position);
        parts.features().forEach(Feature::rebuilt);
        parts.orStop(() -> parts.indexer().safe(safeEnd));
    }
}
