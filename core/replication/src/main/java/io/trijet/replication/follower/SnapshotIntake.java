// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.follower;

import io.trijet.consensus.SnapshotRule;
import io.trijet.environment.CachedReads;
import io.trijet.environment.DiskPurpose;
import io.trijet.environment.NodeId;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.member.MemberParts;
import io.trijet.replication.member.ReplicaContext;
import io.trijet.replication.snapshot.SnapshotReceiver;
import io.trijet.replication.state.HardStateStore;
import io.trijet.replication.wire.LogOutlines;
import io.trijet.replication.wire.MemberMessage.InstallSnapshot;
import io.trijet.storage.LogPoint;
import io.trijet.storage.Spool;
import io.trijet.storage.record.CorruptRecordException;
import java.io.IOException;

/// Checks a leader's snapshot against this replica's log and disk, and installs it. The `AppendReceiver` calls it, and
/// keeps the state of the link. Owned by the shard's lane.
record SnapshotIntake(
        NodeId from, MemberParts parts, ReplicaContext context, SnapshotReceiver received, FullLogRelief relief) {
    /// Returns true if the sender has chosen the snapshot for this log as it is now.
    boolean isForThisLog(InstallSnapshot piece) {
        var sender = context.stateOf(from).map(LogOutlines::of);
        if (sender.isEmpty()) return false;
        var log = parts.local().log();
        var offer = new SnapshotRule.Offer(
                piece.at().position(), piece.stateAt().position(), sender.get().history());
        // The sender sees only the latest terms, and would repeat a snapshot that older ones make unnecessary.
        var history = LogOutlines.reportedHistory(log);
        return SnapshotRule.fits(
                offer,
                history,
                log.lastPoint().equals(piece.at()),
                parts.local().safeEnd());
    }

    /// Returns true if the snapshot must be postponed for lack of disk space. The leader gets no response, and retries
    /// later.
    boolean mustWaitForRoom(InstallSnapshot piece) throws IOException {
        var log = parts.local().log();
        // A large snapshot is spooled while it arrives, and again while its file is written.
        long spoolBytes = Spool.diskBytes(piece.total(), parts.tuning());
        long usedBytes = Spool.diskBytes(received.receivedBytes(), parts.tuning());
        long neededBytes = piece.total() + 2 * spoolBytes - usedBytes;
        boolean replacesLog = piece.at().position() > log.end();
        // A small snapshot that replaces the whole log frees space, so it may use the reserve that the log has left.
        boolean fitsReserve = spoolBytes == 0 && replacesLog && log.hasRoom(DiskPurpose.SNAPSHOT, neededBytes);
        if (fitsReserve || log.hasRoom(DiskPurpose.COPY, neededBytes)) return false;
        parts.meter().add(ReplicationMetric.CUTS_PUT_OFF, 1);
        if (replacesLog) relief.snapshotPutOff(neededBytes);
        return true;
    }

    /// Returns true if a received snapshot is obsolete, because this log has already committed past the snapshot's
    /// starting point. This happens if delayed records arrive after the leader has decided to send the snapshot.
    boolean isOvertaken(LogPoint at) throws IOException {
        var log = parts.local().log();
        boolean isHeld = SnapshotRule.hasCommittedPast(
                at.position(), log.startPosition(), parts.local().safeEnd());
        try {
            return isHeld
                    && CachedReads.blocking(() -> log.pointAt(at.position())).equals(at);
        } catch (CorruptRecordException _) {
            // No record starts at that position, so the logs differ.
            return false;
        }
    }

    /// Installs the snapshot. Returns false instead if the records that it would discard are not saved yet.
    boolean tryInstall(HardStateStore.Snapshot whole) throws IOException {
        if (!endsAt(whole.at()) && !parts.local().keepUnshared()) return false;
        // Saving them may have truncated the log.
        if (!endsAt(whole.at())) context.beforeLogReset(whole.at().position());
        parts.local().state().adopt(whole);
        return true;
    }

    private boolean endsAt(LogPoint point) {
        return parts.local().log().lastPoint().equals(point);
    }
}
