// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.snapshot;

import io.trijet.consensus.SnapshotRule;
import io.trijet.environment.NodeId;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.member.MemberParts;
import io.trijet.replication.member.ReplicaContext;
import io.trijet.replication.state.HardStateStore;
import io.trijet.replication.wire.LogOutlines;
import io.trijet.replication.wire.MemberMessage.InstallSnapshot;
import io.trijet.replication.wire.MemberMessage.SnapshotReceived;
import io.trijet.replication.wire.MemberMessage.State;
import io.trijet.storage.LogPoint;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Optional;

/// Sends a snapshot to a follower whose log cannot be continued, or whose state cannot be rebuilt from its log. Owned
/// by the shard's lane.
///
/// The snapshot specifies where the follower's log resumes, which is as far back as possible, so that the follower
/// retains everything that the leader does. The checkpoint is more recent than that position, and takes effect once the
/// follower's log has reached it.
///
/// Invariant: `arrived <= next <= total`; the data in flight is bounded, and retransmitted if there is no progress.
public final class SnapshotSender {
    private static final MemorySegment NO_STATE = MemorySegment.ofArray(new byte[0]);

    private final NodeId to;
    private final long term;
    private final long link;
    private final MemberParts parts;
    private final ReplicaContext context;
    private final HardStateStore.Snapshot snapshot;
    private long arrived;
    /// The offset in the last response. It is below `arrived` if the follower has restarted, or a response was late.
    private long reported;
    private long next;
    private long movedNanos;
    private boolean wasAnnounced;

    public SnapshotSender(
            NodeId to,
            long term,
            long link,
            MemberParts parts,
            ReplicaContext context,
            HardStateStore.Snapshot snapshot) {
        this.to = to;
        this.term = term;
        this.link = link;
        this.parts = parts;
        this.context = context;
        this.snapshot = snapshot;
    }

    /// Returns a snapshot for a member whose log has nothing in common with this one. Replication resumes at the
    /// start of this log or, if the member might reject that position, at the latest checkpoint. Returns empty if
    /// there is no checkpoint and the log does not start at 0.
    public static Optional<HardStateStore.Snapshot> ofWholeLog(MemberParts parts, State member) throws IOException {
        var log = parts.local().log();
        long start = log.startPosition();
        var latest = parts.checkpoints().latest();
        boolean isUsable = latest.isPresent() && latest.get().position() >= start;
        if (!isUsable && start > 0) return Optional.empty();
        var stateAt = log.pointAt(isUsable ? latest.get().position() : 0);
        boolean isAsync = parts.channel().identity().mode() == ReplicationMode.ASYNC;
        long lossy = parts.store().remembered().lossy();
        var at = SnapshotRule.mayBeginAt(start, LogOutlines.of(member), isAsync, lossy) ? log.pointAt(start) : stateAt;
        return Optional.of(
                new HardStateStore.Snapshot(at, stateAt, isUsable ? latest.get().state() : NO_STATE));
    }

    /// Returns a snapshot for a member that has a usable log but has lost its broker state. `start` is the start of
    /// the member's log, and `at` is the last point that both logs share. Returns empty while there is no
    /// checkpoint at or after the start of both logs.
    public static Optional<HardStateStore.Snapshot> ofState(MemberParts parts, long start, LogPoint at)
            throws IOException {
        var latest = parts.checkpoints().latest();
        boolean isUsable = latest.isPresent()
                && SnapshotRule.suppliesState(
                        latest.get().position(), parts.local().log().startPosition(), start);
        if (!isUsable) return Optional.empty();
        var stateAt = parts.local().log().pointAt(latest.get().position());
        return Optional.of(new HardStateStore.Snapshot(at, stateAt, latest.get().state()));
    }

    public long link() {
        return link;
    }

    public LogPoint at() {
        return snapshot.at();
    }

    public void tick(long nowNanos) {
        boolean isLost = nowNanos - movedNanos >= timeoutNanos();
        if (wasAnnounced && !isLost) return;
        movedNanos = nowNanos;
        wasAnnounced = true;
        arrived = reported;
        next = arrived;
        // Retransmitted even if everything has arrived: the follower may still be installing it, or its last
        // response was lost.
        send();
        ship();
    }

    /// Returns a longer timeout while chunks are still queued, because copies of them would congest a slow link.
    private long timeoutNanos() {
        var config = parts.config();
        boolean isQueued = next > arrived
                && parts.channel().queuedBytes(to) >= config.shipping().chunkBytes();
        return (isQueued ? config.pace().stall() : config.pace().retransmit()).toNanos();
    }

    public void installed(SnapshotReceived installed) {
        if (installed.offset() < 0 || installed.offset() > snapshot.state().byteSize()) return;
        reported = installed.offset();
        if (reported <= arrived) return;
        arrived = reported;
        next = Math.max(next, arrived);
        movedNanos = parts.clock().nanos();
        ship();
    }

    private void ship() {
        int window = parts.config().shipping().inFlightBytes();
        while (next < snapshot.state().byteSize()
                && next - arrived < window
                && parts.channel().queuedBytes(to) < window) send();
    }

    private void send() {
        var state = snapshot.state();
        assert arrived <= next && next <= state.byteSize()
                : to + " has received " + arrived + " and continues at " + next + " of " + state.byteSize();
        long size = Math.min(parts.config().shipping().chunkBytes(), state.byteSize() - next);
        long lossy = parts.store().remembered().lossy();
        var piece = state.asSlice(next, size);
        context.send(
                to,
                new InstallSnapshot(
                        term,
                        link,
                        snapshot.at(),
                        snapshot.stateAt(),
                        lossy,
                        (int) state.byteSize(),
                        (int) next,
                        piece));
        next += size;
    }
}
