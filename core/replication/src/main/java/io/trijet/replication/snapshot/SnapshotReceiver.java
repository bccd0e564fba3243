// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.snapshot;

import io.trijet.replication.state.HardStateStore;
import io.trijet.replication.wire.MemberMessage.InstallSnapshot;
import io.trijet.storage.LogPoint;
import io.trijet.storage.Spool;
import java.io.IOException;
import java.lang.foreign.Arena;

/// Assembles a snapshot from its pieces, in order. Owned by the shard's lane.
///
/// A large one is collected on disk, and only up to a limit.
public final class SnapshotReceiver {

    private final int maxBytes;
    private final Spool state;
    private LogPoint at = new LogPoint(0, 0, 0);
    private LogPoint stateAt = at;
    private int total;

    /// The result of adding a snapshot chunk.
    public sealed interface Taken {
        /// The snapshot has been received up to `offset`, and more is expected.
        record More(int offset) implements Taken {}

        record Whole(HardStateStore.Snapshot snapshot) implements Taken {}

        record Rejected(String why) implements Taken {}
    }

    public SnapshotReceiver(int maxBytes, Spool state) {
        this.state = state;
        this.maxBytes = maxBytes;
    }

    /// Starts receiving the new snapshot that this chunk belongs to.
    public void begin(InstallSnapshot piece) throws IOException {
        at = piece.at();
        stateAt = piece.stateAt();
        total = piece.total();
        state.close();
    }

    /// Returns the size of the chunks received so far.
    public long receivedBytes() {
        return state.size();
    }

    /// Frees the memory or disk space of the chunks received so far.
    public void discard() throws IOException {
        state.close();
    }

    public Taken take(InstallSnapshot piece) throws IOException {
        if (total > maxBytes)
            return new Taken.Rejected("the checkpoint has " + piece.total() + " bytes, but at most " + maxBytes
                    + " are accepted: raise checkpoint-bytes");
        boolean isSame = piece.at().equals(at) && piece.stateAt().equals(stateAt) && piece.total() == total;
        if (!isSame) return new Taken.Rejected("a different checkpoint arrived on the same link");
        if (piece.offset() == state.size()) state.append(piece.bytes());
        if (state.size() < total) return new Taken.More((int) state.size());
        var whole = new Taken.Whole(new HardStateStore.Snapshot(at, stateAt, state.bytes(Arena.ofAuto())));
        state.close();
        total = 0;
        return whole;
    }
}
