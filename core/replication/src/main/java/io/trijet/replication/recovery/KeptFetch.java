// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.recovery;

import io.trijet.environment.NodeId;
import io.trijet.replication.Leadership;
import io.trijet.replication.Membership;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.member.MemberParts;
import io.trijet.replication.member.ReplicaContext;
import io.trijet.replication.wire.MemberCodec;
import io.trijet.replication.wire.MemberMessage.FetchKept;
import io.trijet.replication.wire.MemberMessage.Kept;
import io.trijet.storage.kept.KeptExchange;
import io.trijet.storage.kept.KeptExchange.Damaged;
import io.trijet.storage.kept.KeptFetchResponse;
import io.trijet.storage.kept.KeptPoint;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fetches kept messages, which are stored outside the log, from other members, and serves them to other members: all
/// of them for a new replica, and those of a damaged file or of a record that the log has lost.
///
/// Owned by the shard's lane. Each piece is requested separately, so the serving member keeps no state. A new replica
/// retries until it has everything; until then it does not count, just as while it catches up on the log. A repair asks
/// one member after another, and retains what each has sent until the damaged file has been rewritten.
public final class KeptFetch {
    private static final Logger logger = LoggerFactory.getLogger(KeptFetch.class);
    /// The request timeout, in heartbeats, after which the next member is tried.
    private static final int PATIENCE_HEARTBEATS = 100;
    /// The delay, in heartbeats, before the next member is tried if one does not have all files yet.
    private static final int PAUSE_HEARTBEATS = 10;
    /// The minimum backoff, in heartbeats, before a corrupt file that no member could provide is requested again.
    private static final int REST_HEARTBEATS = 20;
    /// The number of heartbeats after which files fetched for a repair are deleted if the corrupt file could not be
    /// rewritten, for example on a full disk.
    private static final int REWRITE_HEARTBEATS = 6000;

    private static final NodeId NOBODY = new NodeId("none");

    private final Membership membership;
    private final MemberParts parts;
    private final ReplicaContext context;
    private final KeptExchange kept;
    private final Supplier<Leadership> leadership;
    private final RepairBackoff backoff;
    /// The fetch in progress; null if there is none.
    private @Nullable Wanted wanted;

    /// Why files are fetched.
    private enum Goal {
        /// This replica is new, and fetches all files.
        ALL,
        /// The log has lost a record that must be retained beyond the log. Another member's files of retained
        /// messages are fetched, up to the file that contains the record.
        RECORD,
        /// A file is damaged: the files that overlap it are fetched as copies to repair it from.
        FILE
    }

    /// The state of a fetch of the kept messages (those retained beyond the commit log) in `range`.
    private static final class Wanted {
        final Goal goal;
        final Damaged range;
        /// The number of members already tried, which selects the member to query.
        int turn;
        NodeId asked = NOBODY;
        long link;
        long askedNanos;
        long patienceNanos;
        /// Whether received data is being written to disk.
        boolean isBusy;
        /// The number of files that arrived corrupt.
        int rejected;
        boolean isFullReported;
        /// The end position of the files that a repair has received from the current member.
        long takenTo;
        /// Whether requests use the log's first record to prove that both members share a history. Set if the
        /// queried member could not verify the usual proof, the last record retained beyond the log.
        boolean isProvenByLog;
        /// Whether the copies have arrived, and the corrupt file is being rewritten.
        boolean isRewriting;
        boolean hasTransferred;
        /// The position from which the local files may belong to a diverged history. Used only for `ALL`.
        long provenTo = Long.MAX_VALUE;

        Wanted(Goal goal, Damaged range) {
            this.goal = goal;
            this.range = range;
            takenTo = range.from();
        }

        boolean isRepair() {
            return goal != Goal.ALL;
        }

        boolean hasNewCopies() {
            return takenTo > range.from() && !isRewriting;
        }
    }

    public KeptFetch(
            Membership membership,
            MemberParts parts,
            ReplicaContext context,
            KeptExchange kept,
            Supplier<Leadership> leadership) {
        this.membership = membership;
        this.parts = parts;
        this.context = context;
        this.kept = kept;
        this.leadership = leadership;
        backoff = new RepairBackoff(heartbeats(REST_HEARTBEATS));
    }

    /// Starts, retries or ends a fetch. Called with every heartbeat.
    public void tick(long nowNanos) throws IOException {
        var next = next(nowNanos);
        var now = wanted;
        if (now != null && next != null && now.goal == next.goal && now.range.equals(next.range)) {
            if (!now.isBusy && isInVain(now, nowNanos)) turn(now, nowNanos);
            return;
        }
        end();
        wanted = next;
        if (next != null) ask(next, nowNanos);
    }

    private boolean isInVain(Wanted now, long nowNanos) {
        if (nowNanos - now.askedNanos > now.patienceNanos) return true;
        return now.isRewriting ? kept.needsCopies(now.range) : !context.isReachable(now.asked);
    }

    /// Returns the most urgent fetch, or null. A lost record takes priority over corrupt files, because it blocks
    /// the deletion of the log.
    private @Nullable Wanted next(long nowNanos) {
        if (kept.isIncomplete()) return all();
        if (!parts.local().state().isHere()) return null;
        var record = kept.damaged();
        var files = kept.damagedFiles();
        backoff.retain(Stream.concat(record.stream(), files.stream()).toList());
        if (record.isPresent() && backoff.isDue(record.get(), nowNanos)) return new Wanted(Goal.RECORD, record.get());
        var now = wanted;
        if (now != null && now.goal == Goal.FILE && files.stream().anyMatch(now.range::overlaps)) return now;
        return files.stream()
                .filter(range -> backoff.isDue(range, nowNanos) && kept.needsCopies(range))
                .findFirst()
                .map(range -> new Wanted(Goal.FILE, range))
                .orElse(null);
    }

    /// Creates the fetch of all messages retained beyond the commit log. The last such record held locally proves
    /// that the members share a history only up to that record. If a failover may have lost data, the histories may
    /// diverge later within the last file's range, so that range is fetched too.
    private Wanted all() {
        var all = new Wanted(Goal.ALL, new Damaged(0, parts.local().log().startPosition()));
        boolean mayHaveDiverged = parts.channel().identity().mode() == ReplicationMode.ASYNC
                || parts.store().remembered().lossy() > 0;
        if (mayHaveDiverged) all.provenTo = kept.lastFileStart().orElse(Long.MAX_VALUE);
        return all;
    }

    private void end() throws IOException {
        if (wanted == null) return;
        wanted = null;
        kept.forget();
        kept.deleteCopies();
    }

    private long heartbeats(int count) {
        return count * parts.config().pace().heartbeat().toNanos();
    }

    /// Finishes with the current member: rewrites the corrupt file if new copies have arrived, and otherwise tries
    /// the next member.
    private void turn(Wanted now, long nowNanos) throws IOException {
        kept.forget();
        if (now.hasNewCopies()) {
            now.isRewriting = true;
            now.link = context.nextLink();
            now.askedNanos = nowNanos;
            now.patienceNanos = heartbeats(REWRITE_HEARTBEATS);
            kept.copiesTaken(now.range);
            return;
        }
        now.turn++;
        now.takenTo = now.range.from();
        now.isRewriting = false;
        now.isProvenByLog = false;
        ask(now, nowNanos);
    }

    private void rest(Wanted now, long nowNanos) throws IOException {
        end();
        if (backoff.failed(now.range, now.hasTransferred, nowNanos))
            logger.error(
                    "broker={} damaged={} until={} cannot repair kept messages: no reachable"
                            + " member has them. Start the other members, and delete nothing on this node",
                    parts.shard(),
                    now.range.from(),
                    now.range.to());
    }

    private void ask(Wanted now, long nowNanos) throws IOException {
        now.askedNanos = nowNanos;
        now.patienceNanos = heartbeats(PATIENCE_HEARTBEATS);
        now.link = context.nextLink();
        if (!now.isRepair() && isLedByOlderVersion()) {
            // The leader's version has no per-topic retention, so there is nothing to fetch.
            kept.complete();
            return;
        }
        var others = membership.others();
        int end = now.isRepair() ? others.size() : now.turn + others.size();
        for (int turn = now.turn; turn < end; turn++) {
            now.asked = others.get(turn % others.size());
            if (parts.channel().versionOf(now.asked) < MemberCodec.WITH_KEPT || !context.isReachable(now.asked))
                continue;
            now.turn = turn;
            long term = parts.store().remembered().term();
            context.send(now.asked, new FetchKept(term, now.link, kept.ask(requestedPoint(now), now.range.to())));
            return;
        }
        if (now.isRepair()) rest(now, nowNanos);
        // No member has completed a handshake yet, so retry at the next heartbeat.
        else now.patienceNanos = 0;
    }

    private boolean isLedByOlderVersion() {
        if (!(leadership.get() instanceof Leadership.Following(long _, var leader))) return false;
        int version = leader.map(parts.channel()::versionOf).orElse(0);
        return version > 0 && version < MemberCodec.WITH_KEPT;
    }

    /// Returns the point from which to request files. Once a new replica's files reach the start of its commit log,
    /// it requests only a confirmation that they are complete. Later records are in the log anyway, and under load
    /// new files could appear faster than they are fetched.
    private KeptPoint requestedPoint(Wanted now) {
        var point = point(now);
        boolean needsFiles = now.isRepair() || point.end() < now.range.to();
        return needsFiles ? point : new KeptPoint(Long.MAX_VALUE, point.record(), point.crc());
    }

    /// Returns the point at which the fetch continues; a repair starts at the corrupt range. The point includes a
    /// record's checksum, which proves that both members have the same log.
    private KeptPoint point(Wanted now) {
        var here = kept.point();
        if (!now.isRepair()) return new KeptPoint(Math.min(here.end(), now.provenTo), here.record(), here.crc());
        boolean isByLog = now.isProvenByLog || (now.goal == Goal.FILE && here.record() < 0);
        var byLog = isByLog ? kept.pointOfLog(now.takenTo) : Optional.<KeptPoint>empty();
        return byLog.orElse(new KeptPoint(now.takenTo, here.record(), here.crc()));
    }

    /// Handles a fetch response, which carries a chunk of a file or reports that there is none.
    public void received(Kept answer) throws IOException {
        var now = wanted;
        if (now == null || now.isBusy || now.link != answer.link()) {
            parts.meter().add(ReplicationMetric.STALE_LINK, 1);
            return;
        }
        long nowNanos = parts.clock().nanos();
        switch (answer.answer()) {
            case KeptFetchResponse.Piece piece -> take(now, piece);
            case KeptFetchResponse.Whole _, KeptFetchResponse.Unknown _
            when now.isRepair() -> gaveNothing(now, nowNanos);
            case KeptFetchResponse.Whole(long end) -> whole(now, end, nowNanos);
            case KeptFetchResponse.Unknown() -> {
                logger.warn("broker={} kept messages belong to another log and will be fetched again", parts.shard());
                kept.clear();
                ask(now, nowNanos);
            }
        }
    }

    /// Handles an empty response to a repair request. Retries once with a different record as proof of a common
    /// log, because the member's copy of the first may be corrupt; then tries the next member.
    private void gaveNothing(Wanted now, long nowNanos) throws IOException {
        if (now.isProvenByLog) {
            turn(now, nowNanos);
        } else {
            now.isProvenByLog = true;
            ask(now, nowNanos);
        }
    }

    /// Completes the fetch if the member's files, which end at `end`, reach the start of the local log; otherwise
    /// retries later. They may fall short if the member's log starts earlier, if it is a new replica itself, or if
    /// the local log was reset to a later position since the request.
    private void whole(Wanted now, long end, long nowNanos) throws IOException {
        if (end >= parts.local().log().startPosition()) {
            logger.info("broker={} kept messages fetched up to={}", parts.shard(), end);
            kept.complete();
        } else {
            now.askedNanos = nowNanos;
            now.patienceNanos = heartbeats(PAUSE_HEARTBEATS);
        }
    }

    private void take(Wanted now, KeptFetchResponse.Piece piece) throws IOException {
        now.isBusy = true;
        Consumer<KeptExchange.Taken> outcome = taken -> {
            now.isBusy = false;
            if (wanted != now || parts.local().isDead()) return;
            try {
                taken(now, taken, piece.bytes().byteSize());
            } catch (IOException e) {
                context.fail(e);
            }
        };
        boolean isLastChance =
                !now.isRepair() && now.rejected >= membership.others().size();
        if (now.goal == Goal.FILE) kept.takeCopy(piece, now.range, outcome);
        else kept.take(piece, point(now).end(), isLastChance, outcome);
    }

    private void taken(Wanted now, KeptExchange.Taken taken, long bytes) throws IOException {
        long nowNanos = parts.clock().nanos();
        switch (taken) {
            case PIECE -> askSoon(now, bytes, nowNanos);
            case FILE -> {
                parts.meter().add(ReplicationMetric.KEPT_FILES_TAKEN, 1);
                fileTaken(now, nowNanos);
            }
            case DAMAGED -> {
                parts.meter().add(ReplicationMetric.KEPT_FILES_REFUSED, 1);
                logger.error("broker={} received a damaged file of kept messages from={}", parts.shard(), now.asked);
                now.rejected++;
                if (now.rejected >= membership.others().size()
                        && now.provenTo < kept.point().end()) {
                    // The file here may be the only intact copy, so the fetch continues after it.
                    now.provenTo = Long.MAX_VALUE;
                    now.rejected = 0;
                }
                now.hasTransferred = true;
                turn(now, nowNanos);
            }
            case NO_ROOM -> {
                now.askedNanos = nowNanos;
                if (!now.isFullReported)
                    logger.error(
                            "broker={} not enough disk space to fetch the kept messages (retained"
                                    + " longer than the log) that this node lacks: free some space node={}",
                            parts.shard(),
                            membership.self());
                now.isFullReported = true;
            }
        }
    }

    private void fileTaken(Wanted now, long nowNanos) throws IOException {
        now.rejected = 0;
        now.hasTransferred = true;
        switch (now.goal) {
            case ALL -> {
                if (now.provenTo < Long.MAX_VALUE) now.provenTo = kept.takenTo();
                ask(now, nowNanos);
            }
            case RECORD -> end();
            case FILE -> {
                boolean hasAdvanced = kept.takenTo() > now.takenTo;
                if (hasAdvanced) now.takenTo = kept.takenTo();
                if (hasAdvanced && now.takenTo < now.range.to()) ask(now, nowNanos);
                else turn(now, nowNanos);
            }
        }
    }

    /// Schedules the next request, throttled to the catch-up rate of replicas.
    private void askSoon(Wanted now, long bytes, long nowNanos) {
        long perSecond = parts.config().shipping().copyBytesPerSecond();
        long nextNanos = perSecond == 0 ? nowNanos : nowNanos + bytes * 1_000_000 / perSecond * 1_000;
        now.askedNanos = nextNanos;
        long link = now.link;
        parts.lane().at(nextNanos, () -> {
            if (wanted != now || now.link != link || now.isBusy || parts.local().isDead()) return;
            try {
                ask(now, parts.clock().nanos());
            } catch (IOException e) {
                context.fail(e);
            }
        });
    }

    /// Serves another member's request for messages retained beyond the commit log. The response is empty while the
    /// local state is incomplete. `isSource` is true if the requester replicates from this member, so that the
    /// local log is the most recent.
    public void asked(NodeId from, FetchKept ask, boolean isSource) throws IOException {
        int max = parts.config().shipping().chunkBytes();
        // A deposed leader would mistake records beyond its own log for a diverged history.
        boolean isCurrent = isSource && ask.term() <= parts.store().remembered().term();
        KeptFetchResponse answer;
        if (!parts.local().state().isHere()) answer = new KeptFetchResponse.Whole(0);
        else if (isCurrent) answer = kept.forFollower(ask.ask(), max);
        else answer = kept.after(ask.ask(), max, false);
        if (answer instanceof KeptFetchResponse.Piece piece)
            parts.meter().add(ReplicationMetric.KEPT_BYTES_GIVEN, piece.bytes().byteSize());
        context.send(from, new Kept(parts.store().remembered().term(), ask.link(), answer));
    }
}
