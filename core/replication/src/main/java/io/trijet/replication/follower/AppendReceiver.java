// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.follower;

import io.trijet.environment.CachedReads;
import io.trijet.environment.DiskPurpose;
import io.trijet.environment.Job;
import io.trijet.environment.NodeId;
import io.trijet.environment.Scope;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.member.MemberParts;
import io.trijet.replication.member.ReplicaContext;
import io.trijet.replication.snapshot.SnapshotReceiver;
import io.trijet.replication.wire.MemberCodec;
import io.trijet.replication.wire.MemberMessage.Align;
import io.trijet.replication.wire.MemberMessage.Aligned;
import io.trijet.replication.wire.MemberMessage.Append;
import io.trijet.replication.wire.MemberMessage.Appended;
import io.trijet.replication.wire.MemberMessage.CorruptionReport;
import io.trijet.replication.wire.MemberMessage.DeleteReplica;
import io.trijet.replication.wire.MemberMessage.InstallSnapshot;
import io.trijet.replication.wire.MemberMessage.Outcome;
import io.trijet.replication.wire.MemberMessage.SnapshotReceived;
import io.trijet.storage.DataDirectory;
import io.trijet.storage.LogPoint;
import io.trijet.storage.TermStart;
import io.trijet.storage.record.CorruptRecordException;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Receives the log of a leader in one term: truncates a divergent tail, appends what follows, and reports its
/// progress.
///
/// Owned by the shard's lane. Invariant: once `isAligned`, this log is a prefix of the sender's. Duplicated and
/// reordered messages are harmless: records already present are skipped, records beyond a gap are requested again, and
/// an older link is ignored.
public final class AppendReceiver {
    private static final Logger logger = LoggerFactory.getLogger(AppendReceiver.class);

    private final NodeId from;
    private final long term;
    private final ReplicationMode mode;
    private final MemberParts parts;
    private final ReplicaContext context;
    private final SnapshotReceiver snapshot;
    private final FullLogRelief relief;
    private final SnapshotIntake intake;
    private final Scope scope;
    private final Job aligning;
    private final CatchUpRounds catchUp = new CatchUpRounds();
    /// The latest request that has had to wait for a load.
    private @Nullable Align waiting;

    private long link;
    private boolean isAligned;
    private boolean isCorruptReported;
    private boolean awaitsSnapshot;
    private long leaderSafeEnd;
    /// Whether the last append with new records had to wait for disk space, or for the deletion of the old log.
    private boolean isFull;
    private long leaderEnd;
    private long reported;
    private long echoNanos;
    private long cutBytes;
    private long cutMessages;

    /// Creates a receiver that closes with `parent` at the latest.
    public AppendReceiver(
            NodeId from, long term, ReplicationMode mode, MemberParts parts, ReplicaContext context, Scope parent) {
        this.from = from;
        this.term = term;
        this.mode = mode;
        this.parts = parts;
        this.context = context;
        this.snapshot = new SnapshotReceiver(
                parts.config().limits().checkpointBytes(), parts.store().newSpool(parts.tuning()));
        relief = new FullLogRelief(from, parts, context);
        intake = new SnapshotIntake(from, parts, context, snapshot, relief);
        scope = Scope.on(parent);
        scope.whenClosed(this::release);
        aligning = parts.local().job(scope, "aligning the log", () -> repeat(Objects.requireNonNull(waiting)));
    }

    public NodeId from() {
        return from;
    }

    public boolean isAligned() {
        return isAligned;
    }

    /// Returns how much of an incomplete snapshot has arrived.
    public long snapshotBytes() {
        return snapshot.receivedBytes();
    }

    /// Returns the known end of the leader's log.
    long leaderEnd() {
        return leaderEnd;
    }

    public void align(Align align) throws IOException {
        if (isOldLink(align.link())) return;
        boolean isRepeated = isAligned && align.link() == link;
        if (isRepeated) {
            respond(Outcome.DONE);
            return;
        }
        var log = parts.local().log();
        log.write();
        snapshot.discard();
        link = align.link();
        isAligned = false;
        long position = align.common().position();
        boolean isHeld = position >= log.startPosition() && position <= log.end();
        boolean isAsExpected = isHeld && align.last().equals(log.lastPoint());
        if (!isAsExpected) {
            respond(Outcome.AGAIN);
            return;
        }
        if (isWithinCorruptRange(position)) {
            if (mayDiscard(position, align.lossy())) stopForRefetch(align.common());
            return;
        }
        var own = readFor(align, () -> log.pointAt(position));
        if (own.isEmpty() || !isSame(align.common(), own.get())) return;
        var isRebuildable = readFor(align, () -> parts.local().state().isRebuildable(position));
        if (isRebuildable.isPresent()) continueAt(align, isRebuildable.get());
    }

    /// Returns the result of `read`, or empty if `align` will be repeated after a load.
    private <T> Optional<T> readFor(Align align, CachedReads.Read<T, IOException> read) throws IOException {
        var result = aligning.readOrLoad(read);
        if (result.isEmpty()) waiting = align;
        return result;
    }

    /// Handles a request that has waited for the disk, unless it was answered or replaced.
    private void repeat(Align align) throws IOException {
        if (!isAligned && align.link() == link) align(align);
    }

    /// Makes the log end at the point that both logs share, and responds, unless the truncation must wait.
    private void continueAt(Align align, boolean isRebuildable) throws IOException {
        var log = parts.local().log();
        long position = align.common().position();
        boolean changes = !isRebuildable || position < log.end();
        if (changes && mustWaitForRoom(log.unsavedTailBytes(position))) return;
        if (!parts.local().truncation().prepare(position, () -> repeat(align))) return;
        if (parts.local().mustWaitForReaders(position)) return;
        if (!isRebuildable) {
            requestSnapshot(align);
            return;
        }
        if (position < log.end() && !truncate(align)) return;
        isAligned = true;
        reported = 0;
        parts.local().clearSuperseded();
        learn(align.lossy());
        respond(Outcome.DONE);
        learnSafeEnd(align.safeEnd());
    }

    /// Returns true if a truncation must be postponed for lack of disk space. Even a truncation needs
    /// space, to save the removed records in `diverged/` and to rewrite indexes. The leader gets no response, and
    /// retries later.
    private boolean mustWaitForRoom(long bytes) throws IOException {
        if (parts.local().log().hasRoom(DiskPurpose.COPY, bytes)) return false;
        parts.meter().add(ReplicationMetric.CUTS_PUT_OFF, 1);
        return true;
    }

    /// Requests a snapshot from the leader, because the broker's state cannot be rebuilt at the last position that
    /// both logs share. A divergent tail is still truncated and saved.
    private void requestSnapshot(Align align) throws IOException {
        long position = align.common().position();
        if (!mayDiscard(position, align.lossy())) return;
        if (position < parts.local().log().end()) {
            cutBytes = parts.local().log().end() - position;
            cutMessages = parts.local().truncateQuietly(position);
        }
        parts.local().state().emptyState();
        awaitsSnapshot = true;
        respond(Outcome.SEED);
    }

    private boolean isWithinCorruptRange(long position) {
        return parts.local().log().corruptRanges().stream()
                .anyMatch(corruptRange -> corruptRange.before().position() < position
                        && position < corruptRange.after().position());
    }

    /// Stops the node because its log diverges from the leader's inside a corrupt range. No other member has the
    /// divergent records, so the range cannot be repaired. After a restart, the node refetches its log from before
    /// the corruption.
    private void stopForRefetch(LogPoint common) throws IOException {
        parts.local().log().abandonRepair(common.position());
        context.fail(new IOException("the log is damaged around " + common + ", where it diverges from the log of "
                + from + ": this node stops, and when restarted refetches its log from before the damage"));
    }

    private boolean isSame(LogPoint common, LogPoint mine) {
        if (mine.equals(common)) return true;
        parts.meter().add(ReplicationMetric.CHAIN_MISMATCHES, 1);
        context.fail(new IOException("the log of " + from + " has " + common + " where this log has " + mine
                + ": either the same term was written twice or one of"
                + " the logs is damaged. 'trijet log verify' shows which. " + DataDirectory.REPLACEMENT));
        return false;
    }

    private boolean truncate(Align align) throws IOException {
        long position = align.common().position();
        if (!mayDiscard(position, align.lossy())) return false;
        long bytes = parts.local().log().end() - position;
        cutMessages = parts.local().truncateTo(position);
        cutBytes = bytes;
        return true;
    }

    /// Returns true if the log may be truncated to `position`; otherwise stops the node. In `sync` and `raft`,
    /// committed records may be discarded only if an operator accepted data loss after they were written.
    private boolean mayDiscard(long position, long lossy) {
        long safeEnd = parts.local().safeEnd();
        boolean isAllowed = mode == ReplicationMode.ASYNC || position >= safeEnd || lossy > termBefore(safeEnd);
        if (isAllowed) return true;
        parts.meter().add(ReplicationMetric.CUTS_REFUSED, 1);
        context.fail(new IOException(from + " is the leader of term " + term + " and asks to truncate this log to "
                + position + ", but it is safe up to " + safeEnd
                + ": acknowledged messages would be lost. Keep this data directory,"
                + " which has them: see recovery.md in the documentation"));
        return false;
    }

    private long termBefore(long position) {
        return parts.local().log().terms().stream()
                .filter(term -> term.position() < position)
                .mapToLong(TermStart::term)
                .max()
                .orElse(0);
    }

    private void learn(long lossy) throws IOException {
        var remembered = parts.store().remembered();
        if (lossy > remembered.lossy()) parts.store().save(remembered.withLossy(lossy));
    }

    public void append(Append append) throws IOException {
        if (isOldLink(append.link())) return;
        if (!isAligned || append.link() != link || parts.local().state().needsSnapshot()) {
            context.send(from, new Aligned(term, append.link(), Outcome.AGAIN, 0, 0, 0));
            return;
        }
        echoNanos = append.sentNanos();
        leaderEnd = Math.max(
                leaderEnd, append.previous().position() + append.records().byteSize());
        // Update the safe end first, because the response reports it.
        learnSafeEnd(append.safeEnd());
        take(append);
    }

    private void take(Append append) throws IOException {
        var log = parts.local().log();
        long start = append.previous().position();
        long size = append.records().byteSize();
        long here = log.end() - start;
        if (here < 0) {
            parts.meter().add(ReplicationMetric.GAPS, 1);
            // Do not report a gap that a full disk caused: the leader would retransmit immediately, over
            // and over.
            report(!isFull);
        } else if (size == 0) {
            report(false);
        } else if (here >= size) {
            parts.meter().add(ReplicationMetric.REPEATED, 1);
            report(false);
        } else if (log.isResetting() || !log.hasRoom(DiskPurpose.LOG, size - here)) {
            // Without a response the leader retransmits it later. The existing log is still served
            // meanwhile.
            isFull = true;
            parts.meter().add(ReplicationMetric.APPENDS_PUT_OFF, 1);
            if (!log.isResetting()) relief.appendPutOff(leaderEnd);
        } else if (here > 0 || isSame(append.previous(), log.lastPoint())) {
            copy(append, here);
        }
    }

    private void copy(Append append, long here) throws IOException {
        assert isAligned : "appends after " + append.previous() + " to a log that is not aligned with " + from;
        assert append.previous().position() + here == parts.local().log().end()
                : "appends " + here + " bytes after " + append.previous() + " to a log that ends at "
                        + parts.local().log().end();
        var records = append.records().asSlice(here);
        try {
            long end = parts.local().log().appendCopy(records);
            context.copied(end - records.byteSize(), records);
        } catch (CorruptRecordException e) {
            // The network verifies checksums, so the records are corrupt in the sender's log. Nothing was
            // appended.
            parts.meter().add(ReplicationMetric.DAMAGED_APPENDS, 1);
            if (!isCorruptReported)
                logger.error("broker={} from={} damaged=\"{}\" term={}", parts.shard(), from, e.getMessage(), term);
            isCorruptReported = true;
            context.send(from, new CorruptionReport(term, link, e.position()));
            return;
        }
        isFull = false;
        relief.fitted();
        parts.local().onAppended();
    }

    void tick(long nowNanos) throws IOException {
        if (isAligned) relief.tick(nowNanos);
    }

    /// Called when the received records have been written to the file.
    public void written() {
        learnSafeEnd(leaderSafeEnd);
    }

    /// Called when more of the log is durable. Reports the progress to the leader.
    public void progressed() {
        checkCaughtUp();
        if (isAligned && parts.local().progress() > reported) report(false);
    }

    private void report(boolean isGap) {
        assert isAligned : "acknowledges term " + term + " with a log that is not aligned with " + from;
        var local = parts.local();
        long written = local.log().writtenEnd();
        reported = local.progress();
        boolean isUnread = parts.channel().versionOf(from) >= MemberCodec.WITH_UNREAD
                && !local.listener().servesConsumers();
        context.send(
                from,
                new Appended(
                        term,
                        link,
                        written,
                        echoNanos,
                        isGap,
                        context.confirms(),
                        local.safeEnd(),
                        reported,
                        isUnread));
    }

    private void respond(Outcome outcome) {
        context.send(from, new Aligned(term, link, outcome, parts.local().progress(), cutBytes, cutMessages));
    }

    /// Advances the local safe end (high watermark) to the leader's, capped at the written end of this log.
    private void learnSafeEnd(long safeEnd) {
        leaderSafeEnd = Math.max(leaderSafeEnd, safeEnd);
        leaderEnd = Math.max(leaderEnd, leaderSafeEnd);
        if (!isAligned) return;
        parts.local().raiseSafe(Math.min(leaderSafeEnd, parts.local().log().writtenEnd()));
        checkCaughtUp();
    }

    /// Returns true if this member, which lost the end of its log to corruption, has refetched every committed
    /// record that it had acknowledged.
    ///
    /// That is the case once it has fsynced the log up to a high watermark in the leader's current term, which
    /// covers all earlier terms. Later commits cannot depend on the lost records, because the leader discarded this
    /// member's old acknowledgements before it resumed replication.
    private boolean hasAllAcknowledged() {
        return isAligned && parts.local().log().persistedEnd() >= leaderSafeEnd && termBefore(leaderSafeEnd) == term;
    }

    private void checkCaughtUp() {
        if (parts.local().log().damage().isPresent() && hasAllAcknowledged())
            parts.local().log().refetched();
        if (!isAligned || parts.local().hasCaughtUp() || !context.confirms()) return;
        boolean isDone = catchUp.isDone(
                parts.local().progress(), leaderEnd, parts.clock().nanos());
        if (isDone && !parts.local().listener().isBehind()) parts.local().caughtUp();
    }

    public void snapshot(InstallSnapshot piece) throws IOException {
        if (isOldLink(piece.link())) return;
        if (isAligned && piece.link() == link) {
            respond(Outcome.DONE);
            return;
        }
        if (intake.isForThisLog(piece)) take(piece);
        else context.send(from, new Aligned(term, piece.link(), Outcome.AGAIN, 0, 0, 0));
    }

    private void take(InstallSnapshot piece) throws IOException {
        if (intake.mustWaitForRoom(piece)) return;
        if (piece.link() != link || awaitsSnapshot) {
            link = piece.link();
            isAligned = false;
            awaitsSnapshot = false;
            snapshot.begin(piece);
        }
        switch (snapshot.take(piece)) {
            case SnapshotReceiver.Taken.More(int offset) ->
                context.send(from, new SnapshotReceived(term, link, offset));
            case SnapshotReceiver.Taken.Rejected(var why) -> reject(why);
            case SnapshotReceiver.Taken.Whole(var whole) -> {
                if (intake.isOvertaken(whole.at())) {
                    respond(Outcome.AGAIN);
                    return;
                }
                if (!mayDiscard(whole.at().position(), piece.lossy())) return;
                if (!intake.tryInstall(whole)) {
                    // The received chunks were discarded, so the leader's retransmission restarts
                    // the snapshot.
                    awaitsSnapshot = true;
                    return;
                }
                parts.local().clearSuperseded();
                isAligned = true;
                reported = 0;
                respond(Outcome.DONE);
            }
        }
    }

    /// Ends this receiver before its parent scope closes.
    public void close() {
        scope.close();
    }

    /// Frees a partially received snapshot, and abandons a truncation that is being prepared.
    private void release() {
        try {
            snapshot.discard();
            // A member that has stopped must not change its disk.
            if (!parts.local().isDead()) parts.local().truncation().cancel();
        } catch (IOException e) {
            context.fail(e);
        }
    }

    /// Deletes this replica as the leader requests. Ignores a stale request, because the leader may have resumed
    /// replication since.
    void deleteReplica(DeleteReplica order) throws IOException {
        if (isOldLink(order.link())) return;
        snapshot.discard();
        link = order.link();
        isAligned = false;
        context.deleteReplica();
    }

    private void reject(String why) {
        parts.meter().add(ReplicationMetric.SEEDS_REFUSED, 1);
        logger.error("broker={} from={} snapshot refused=\"{}\" term={}", parts.shard(), from, why, term);
    }

    private boolean isOldLink(long asked) {
        boolean isOld = asked < link;
        if (isOld) parts.meter().add(ReplicationMetric.STALE_LINK, 1);
        return isOld;
    }
}
