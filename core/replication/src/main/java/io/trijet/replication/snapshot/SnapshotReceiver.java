// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.snapshot;

import io.trijet.replication.state.HardStateStore;
import io.trijet.replication.wire.MemberMessage.InstallSnapshot;
import io.trijet.storage.LogPoint;
import java.lang.foreign.MemorySegment;

/// Assembles a snapshot from its pieces, in order. Owned by the shard's lane.
///
/// Memory is allocated only for the announced size, and only up to a limit.
public final class SnapshotReceiver {
    private static final MemorySegment NONE = MemorySegment.ofArray(new byte[0]);

    private final int maxBytes;
    private LogPoint at = new LogPoint(0, 0, 0);
    private LogPoint stateAt = at;
    private MemorySegment state = NONE;
    private boolean isTooLarge;
    private int taken;

    /// Result of adding a piece.
    public sealed interface Taken {
        /// The snapshot is complete up to here.
        record More(int offset) implements Taken {}

        record Whole(HardStateStore.Snapshot snapshot) implements Taken {}

        record Rejected(String why) implements Taken {}
    }

    public SnapshotReceiver(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    /// Starts another snapshot, as announced by this piece.
    public void begin(InstallSnapshot piece) {
        at = piece.at();
        stateAt = piece.stateAt();
        taken = 0;
        isTooLarge = piece.total() > maxBytes;
        state = isTooLarge ? NONE : MemorySegment.ofArray(new byte[piece.total()]);
    }

    public Taken take(InstallSnapshot piece) {
        if (isTooLarge)
            return new Taken.Rejected("the checkpoint has " + piece.total() + " bytes, but at most " + maxBytes
                    + " are accepted: raise checkpoint-bytes");
        boolean isSame = piece.at().equals(at) && piece.stateAt().equals(stateAt) && piece.total() == state.byteSize();
        if (!isSame) return new Taken.Rejected("a different checkpoint arrived on the same link");
        if (piece.offset() == taken) {
            state.asSlice(taken).copyFrom(piece.bytes());
            taken += (int) piece.bytes().byteSize();
        }
        if (taken < state.byteSize()) return new Taken.More(taken);
        var whole = new Taken.Whole(new HardStateStore.Snapshot(at, stateAt, state));
        state = NONE;
        return whole;
    }
}
