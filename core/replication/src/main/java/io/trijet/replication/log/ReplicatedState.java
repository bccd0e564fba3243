// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.log;

import io.trijet.replication.CheckpointSource;
import io.trijet.replication.state.HardStateStore;
import io.trijet.storage.Log;
import io.trijet.storage.LogPoint;
import io.trijet.storage.kept.KeptExchange;
import java.io.IOException;
import java.lang.foreign.MemorySegment;

/// The broker state that belongs to the replicated log: present, in transit as a leader's snapshot, or missing.
///
/// Owned by the shard's lane. The state can be rebuilt from a checkpoint, or from a log that reaches back to the very
/// beginning. While it is not present, this member does not contribute to making records safe.
public final class ReplicatedState {
    private final ReplicatedLog owner;
    private final Log log;
    private final HardStateStore store;
    private final CheckpointSource checkpoints;
    private final KeptExchange kept;
    private final SnapshotInstall installing;
    private boolean isHere;
    private boolean isEmptied;

    ReplicatedState(ReplicatedLog owner, ReplicationParts parts, HardStateStore store) {
        this.owner = owner;
        this.store = store;
        log = parts.log();
        checkpoints = parts.checkpoints();
        kept = parts.kept();
        installing = new SnapshotInstall(parts, store, new Installed());
    }

    /// `isAlone`: there is no other member that could send a snapshot.
    void start(boolean isAlone) throws IOException {
        installing.start();
        // Positions that the mark covered but a power failure lost may be rewritten with different records.
        owner.lowerMark(log.end());
        // Without a state to begin with nothing can be served: a leader has to send one first.
        isHere = !installing.isUnderWay() && isRebuildable(log.end());
        if (needsSnapshot() && !isAlone) emptyState();
    }

    void tick() throws IOException {
        installing.takeWhenThere();
    }

    /// The safe end is remembered on disk: a snapshot that it covers need not be kept.
    void marked() throws IOException {
        installing.forgetIfOver();
    }

    /// The log is being cut: what the broker has may be of records that go.
    void gone() {
        isHere = false;
    }

    /// The log was cut back to `position`, from where the broker goes on.
    void cutTo(long position) {
        if (installing.isUnderWay()) return;
        isHere = true;
        isEmptied = false;
        owner.listener().truncated(position);
    }

    /// True if the broker's state can be had at `position` from a checkpoint or the log's very beginning.
    public boolean isRebuildable(long position) throws IOException {
        if (installing.isUnderWay()) return true;
        return !kept.isIncomplete() && hasCheckpoint(position);
    }

    private boolean hasCheckpoint(long position) throws IOException {
        if (log.startPosition() == 0) return true;
        // Reported at startup, and nothing has been deleted since.
        var snapshotAt = store.snapshotStateAt();
        if (snapshotAt.isPresent() && position == log.end())
            return snapshotAt.get().position() <= position;
        var latest = checkpoints.latest();
        return latest.isPresent()
                && latest.get().position() >= log.startPosition()
                && latest.get().position() <= position;
    }

    /// False while the broker's state has yet to come from a leader, or kept messages from any member.
    public boolean isHere() {
        return isHere && !kept.isIncomplete();
    }

    /// True while a snapshot is decoded, which needs nothing more from other members.
    public boolean isLoading() {
        return installing.isLoading();
    }

    /// The state cannot be had here and none is on its way.
    public boolean needsSnapshot() {
        return !isHere && !installing.isUnderWay();
    }

    /// The broker's state cannot be had here: it has none until a leader sends one.
    public void emptyState() {
        isHere = false;
        if (isEmptied) return;
        isEmptied = true;
        // What retention deleted was safe.
        owner.placeSafeEnd(Math.max(owner.safeEnd(), log.startPosition()));
        owner.listener().emptied(log.startPosition());
    }

    /// What lies below the point where another log begins cannot be read here: it goes.
    /// What the others have kept of it is then fetched by `KeptFetch`, which needs no leader.
    /// If the broker cannot keep its state then, that has to come from a leader. False if nothing went: a
    /// state is on its way, or the log is not safe so far.
    public boolean giveUpBelow(LogPoint first) throws IOException {
        if (first.position() > owner.safeEnd() || installing.isUnderWay()) return false;
        // First: begun again, a former snapshot would take the log with it.
        store.clearSnapshot();
        boolean wasWhole = !kept.isIncomplete();
        kept.passedOver();
        boolean begins = log.beginAt(first);
        if (begins && !begun(first.position())) emptyState();
        else if (wasWhole && (!begins || !owner.listener().mayKeepBelow(first.position()))) kept.complete();
        return begins;
    }

    /// True if the broker goes on with its state, without the records below `position`.
    private boolean begun(long position) throws IOException {
        return isHere && hasCheckpoint(log.end()) && owner.listener().begun(position);
    }

    /// Deletes this member's replica: the log becomes as empty as a new one that begins at `origin`. Call only
    /// after its directory has stopped counting.
    public void giveUp(LogPoint origin) throws IOException {
        installing.adopt(new HardStateStore.Snapshot(origin, origin, MemorySegment.NULL));
    }

    /// Takes a leader's checkpoint.
    public void adopt(HardStateStore.Snapshot snapshot) throws IOException {
        installing.adopt(snapshot);
    }

    private final class Installed implements SnapshotInstall.Taker {
        /// A mark below both logs, so that neither is vouched for beyond what is known at each step.
        @Override
        public void beginsAnew(long position) throws IOException {
            owner.lowerMark(position);
        }

        @Override
        public void awaitsState(LogPoint begin, boolean isKept) {
            isHere = false;
            isEmptied = true;
            if (!isKept) owner.placeSafeEnd(begin.position());
            owner.listener().emptied(begin.position());
        }

        @Override
        public boolean load(MemorySegment state) {
            return owner.listener().load(state);
        }

        @Override
        public void takesState(HardStateStore.Snapshot snapshot) {
            long known = owner.safeEnd();
            long safeEnd = snapshot.stateAt().position();
            owner.placeSafeEnd(safeEnd);
            if (safeEnd == 0) owner.listener().truncated(0);
            else owner.listener().restored(safeEnd, snapshot.state());
            isHere = true;
            isEmptied = false;
            owner.raiseSafe(known);
        }

        /// A log that begins at the very beginning is enough to rebuild its state.
        @Override
        public void losesState() throws IOException {
            isHere = isRebuildable(log.end());
            isEmptied = !isHere;
            if (isHere) owner.listener().truncated(log.end());
        }
    }
}
