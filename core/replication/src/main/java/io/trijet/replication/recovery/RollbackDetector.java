// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.recovery;

import io.trijet.consensus.RollbackRule;
import io.trijet.environment.Lane;
import io.trijet.environment.NodeId;
import io.trijet.replication.FlushMode;
import io.trijet.replication.Leadership;
import io.trijet.replication.Membership;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.log.ReplicationParts;
import io.trijet.replication.member.MemberParts;
import io.trijet.replication.state.KnownDirectories;
import io.trijet.replication.state.RunHistory;
import io.trijet.replication.wire.DirectoryState;
import io.trijet.replication.wire.MemberCodec;
import io.trijet.replication.wire.MemberMessage.DirectoryReport;
import java.io.IOException;
import java.util.Optional;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects that this member runs on an older copy of its data directory: a restored backup, or a volume that
/// was rolled back.
///
/// Such a copy has forgotten what the directory promised and acknowledged after the copy was taken. Raft alone cannot
/// distinguish it from a member that was offline. Members therefore report their current run and their directory's
/// progress to each other, store those reports, and return them to any member that sends a hello. A member that learns
/// of a run, a term or a log position of its own that it does not know is an older copy. It then takes a new directory
/// id and, like a replaced disk, does not count until the others admit it.
///
/// Owned by the shard's lane. A member reports nothing about itself to another until it has received what that member
/// remembers: otherwise its new run would overwrite the run that exposes it.
public final class RollbackDetector {
    private static final Logger logger = LoggerFactory.getLogger(RollbackDetector.class);

    private final ReplicationMode mode;
    private final Membership membership;
    private final MemberParts parts;
    private final Lane lane;
    private final RandomGenerator randomness;
    private final RollbackListener listener;
    private final RunHistory runs;
    private final KnownDirectories known;
    private final TreeSet<NodeId> compared = new TreeSet<>();
    private long reportedNanos;

    /// A listener that is notified when this data directory has lost state and has been given a new id.
    public interface RollbackListener {
        /// Returns true if this member has lost no vote or acknowledged record, so that it counts toward a
        /// quorum.
        boolean remembersAll();

        void directoryIdChanged() throws IOException;
    }

    public RollbackDetector(ReplicationMode mode, ReplicationParts shard, MemberParts parts, RollbackListener listener)
            throws IOException {
        this.mode = mode;
        this.parts = parts;
        lane = shard.environment().lanes().apply(parts.shard());
        this.listener = listener;
        membership = shard.membership();
        randomness = shard.environment().randomness();
        runs = RunHistory.begin(shard.memory(), membership.directoryId(), randomness);
        known = new KnownDirectories(shard.memory(), membership);
        parts.channel().setDirectoryId(runs.directoryId());
        reportedNanos = parts.clock().nanos();
    }

    /// Returns true if this member has completed its rollback check with the given member since startup. The check
    /// compares the local data directory with that member's last record of it, to reveal lost votes or
    /// acknowledgements. Also returns true if that member's version has no such check.
    public boolean isCompared(NodeId other) {
        return compared.contains(other) || !supportsReports(other);
    }

    private boolean supportsReports(NodeId other) {
        return parts.channel().versionOf(other) >= MemberCodec.WITH_REPORTS;
    }

    /// Returns the explanation of a detected rollback for operators; empty if none was ever detected.
    public Optional<String> why() {
        if (!runs.isRenamed()) return Optional.empty();
        return Optional.of("this data directory lacks data that it once acknowledged, as if restored from"
                + " an older copy: it counts again once it has caught up with a leader."
                + " If the other nodes are permanently lost, stop this node and see 'trijet log accept --help'");
    }

    /// Called when a member's handshake arrives, before it is processed further. Sends the member the state that it
    /// last reported, so that it can detect whether its data directory has been rolled back since.
    public void onHello(NodeId from) {
        if (supportsReports(from)) report(from);
    }

    public void received(NodeId from, DirectoryReport report) throws IOException {
        if (report.own().isPresent()) known.learn(from, report.own().get());
        var remembered = report.yours();
        if (remembered.isPresent()) compare(from, remembered.get());
        boolean isFirst = compared.add(from);
        if (isFirst) report(from);
        if (runs.acceptsLoss() && compared.containsAll(membership.others())) runs.endAcceptance();
        known.save(lane, parts.local()::fail);
    }

    /// Reports this directory's state to the other members, as often as the safe end (high watermark) is persisted.
    public void tick(long nowNanos, Leadership leadership) throws IOException {
        // In `sync` nothing is committed before the leader has it on its own disk.
        if (mode == ReplicationMode.SYNC
                && leadership instanceof Leadership.Following(long _, var leader)
                && leader.isPresent()) known.reached(leader.get(), parts.local().safeEnd());
        known.save(lane, parts.local()::fail);
        if (nowNanos - reportedNanos < parts.config().pace().safeMark().toNanos()) return;
        reportedNanos = nowNanos;
        for (var other : membership.others()) if (supportsReports(other)) report(other);
    }

    private void report(NodeId other) {
        var own = compared.contains(other) ? Optional.of(ownState()) : Optional.<DirectoryState>empty();
        long term = parts.store().remembered().term();
        parts.channel().send(other, new DirectoryReport(term, own, known.of(other)));
    }

    private DirectoryState ownState() {
        // A follower's safe end may be ahead of its own persisted end.
        long position =
                Math.min(parts.local().advertisedSafeEnd(), parts.local().log().persistedEnd());
        return new DirectoryState(
                runs.directoryId(),
                runs.run(),
                runs.runId(),
                parts.store().remembered().term(),
                position);
    }

    private void compare(NodeId from, DirectoryState remembered) throws IOException {
        boolean isVoid = !remembered.directoryId().equals(runs.directoryId()) || remembered.run() < runs.first();
        if (isVoid || isKnown(remembered)) return;
        if (runs.acceptsLoss() || isObsolete(remembered)) {
            runs.skip(remembered.run(), randomness);
            return;
        }
        parts.meter().add(ReplicationMetric.OLDER_COPIES, 1);
        logger.error(
                "broker={} data directory is an older copy: it is in run {} and term {} and"
                        + " ends at {}, but {} remembers its run {}, term {} and position {} node={}",
                parts.shard(),
                runs.run(),
                parts.store().remembered().term(),
                parts.local().log().end(),
                from,
                remembered.run(),
                remembered.term(),
                remembered.position(),
                membership.self());
        boolean hasCounted = listener.remembersAll();
        // Save this flag first: under the new id, nothing that the others have stored would reveal the
        // rollback.
        parts.store().save(parts.store().remembered().unconfirmed());
        runs.rename(Long.toHexString(randomness.nextLong()), hasCounted, randomness);
        parts.channel().setDirectoryId(runs.directoryId());
        listener.directoryIdChanged();
    }

    /// Assigns a new directory id before this member discards acknowledged data. Like a replaced disk, the
    /// directory does not count toward a quorum until the other members approve it again. Durable on return.
    public void resetDirectoryId() throws IOException {
        parts.store().save(parts.store().remembered().unconfirmed());
        runs.reset(Long.toHexString(randomness.nextLong()), randomness);
        parts.channel().setDirectoryId(runs.directoryId());
    }

    /// Returns the directory state that the member last reported, possibly before this process started.
    public Optional<DirectoryState> lastKnown(NodeId member) {
        return known.of(member);
    }

    private boolean isKnown(DirectoryState remembered) {
        var own = new RollbackRule.Reached(
                parts.store().remembered().term(), parts.local().log().end());
        var reported = new RollbackRule.Reached(remembered.term(), remembered.position());
        return !RollbackRule.isOlderCopy(own, reported, runs.hasSeen(remembered.run(), remembered.runId()), keepsLog());
    }

    /// Returns true if missing committed records would prove that the data directory was rolled back. That requires
    /// an undamaged log, and replication and flush modes that never lose committed records.
    private boolean keepsLog() {
        boolean neverLoses = mode == ReplicationMode.RAFT
                || (mode == ReplicationMode.SYNC && parts.store().remembered().lossy() == 0);
        return neverLoses
                && parts.config().flush() == FlushMode.SYNC
                && parts.local().isIntact();
    }

    /// Returns true if votes and acknowledgements from the term in `remembered` no longer matter, because this log
    /// has a committed record of a later term.
    private boolean isObsolete(DirectoryState remembered) {
        long safeEnd = parts.local().safeEnd();
        return parts.local().log().terms().stream()
                .anyMatch(start -> start.term() > remembered.term() && start.position() < safeEnd);
    }

    public void close() {
        try {
            known.close();
        } catch (IOException e) {
            logger.warn("broker={} failed to close the peers file: {}", parts.shard(), e.getMessage());
        }
    }
}
