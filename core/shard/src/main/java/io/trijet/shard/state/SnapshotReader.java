// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.storage.index.QueueKey;
import java.lang.foreign.MemorySegment;
import java.util.Collections;
import java.util.Iterator;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/// Reads a checkpoint, in the layout shown in `StateSnapshot`, in as many steps as the caller chooses. Owned by the
/// code that loads the checkpoint.
public final class SnapshotReader {
    private static final Tunable PIECE_ELEMENTS = new Tunable("SnapshotReader.PIECE_ELEMENTS", 256, 1);

    private final StateReader in;
    private final UnaryOperator<BrokerState> afterPiece;
    private final long newestTimestamp;
    private final long logStart;
    private final StateReader changes;
    private final long topicsVersion;
    private final long groupsVersion;
    private final SortedMap<QueueKey, Long> nextOffsets = new TreeMap<>();
    private final int pieceElements;

    private BrokerState state = new BrokerState();
    private Iterator<StateChange> pieces = Collections.emptyIterator();
    private int changesLeft;
    private int queuesLeft;

    /// Creates a reader. After each chunk of the checkpoint, `afterPiece` receives the state so far and returns the
    /// state to continue with.
    SnapshotReader(MemorySegment bytes, Tuning tuning, UnaryOperator<BrokerState> afterPiece) {
        pieceElements = tuning.get(PIECE_ELEMENTS);
        this.afterPiece = afterPiece;
        in = StateSnapshot.afterFormat(bytes);
        newestTimestamp = in.int64();
        logStart = in.int64();
        changes = new StateReader(in.block());
        topicsVersion = changes.int64();
        groupsVersion = changes.int64();
        changesLeft = changes.count();
        queuesLeft = in.count();
    }

    public boolean isAtEnd() {
        return !pieces.hasNext() && changesLeft == 0 && queuesLeft == 0;
    }

    /// Reads the next chunk of the checkpoint: a part of a state change, or one queue's entry. Takes a few
    /// milliseconds at most.
    public void readPiece() {
        if (!pieces.hasNext() && changesLeft > 0) {
            changesLeft--;
            pieces = StateChangeCodec.decodeInPieces(changes.block(), pieceElements);
        }
        if (pieces.hasNext()) {
            state = afterPiece.apply(state.after(pieces.next()));
        } else if (queuesLeft > 0) {
            queuesLeft--;
            nextOffsets.put(new QueueKey(in.text(), in.int32()), in.int64());
        }
    }

    /// Reads a whole checkpoint like `readAll`, but skips all of its state except the archived files.
    StateSnapshot readStorage() {
        for (; changesLeft > 0; changesLeft--) {
            var file = StateChangeCodec.archivedFile(changes.block());
            if (file.isPresent()) state = state.after(new StateChange.FileArchived(file.get()));
        }
        return readAll();
    }

    /// Reads the rest of the checkpoint, and returns its content.
    public StateSnapshot readAll() {
        while (!isAtEnd()) readPiece();
        changes.end();
        in.end();
        return new StateSnapshot(
                state.withVersions(topicsVersion, groupsVersion), newestTimestamp, logStart, nextOffsets);
    }
}
